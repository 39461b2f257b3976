// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"time"
)

// Config says how machines boot and how their agents behave. All randomness comes from Seed.
// The fleet's profile goes before Boot and Step.
type Config struct {
	BootURL string // server of /boot/mac/MAC; "" = none
	APIURL  string // fallback for agents when BootURL is unset or does not answer
	Listen  string // address of all agents, on loopback
	Boot    time.Duration
	Step    time.Duration     // duration of a step or another long command
	Erase   time.Duration     // of the step erase_devices; 0 = as the profile or Step says
	Start   time.Duration     // from the end of the ramdisk's download to the start of its agent
	Link    float64           // Mbit/s that all downloads of boot files and images share; 0 = no limit, and boot files are only looked for
	Speed   float64           // divides the agents' pauses: between heartbeats, between retries and before power off
	Faults  map[Fault]float64 // share of machines with each fault
	Seed    int64
	Version string // that the agents report. They have the faults of the default, whatever it is

	BootFile func(mac string) string // the URL of the first script, as DHCP names it; nil or "" = BootURL/boot/ipxe
	Storage  func(Volume) error      // judges a login to an iSCSI volume; nil = all succeed

	// Collected returns what further collectors add to the inspection of a machine, by name. It may be nil.
	Collected func(machine int) map[string]any

	Network Network // replaces the host's, so that tests can run on a fake clock; nil = none
}

// Network carries the TCP connections of a farm.
type Network interface {
	Listen(network, address string) (net.Listener, error)
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
}

// Defaults returns agents whose steps take no time and whose pauses match real ones.
func Defaults() Config { return Config{Listen: "127.0.0.1:0", Speed: 1, Seed: 1, Version: "10.2.0"} }

// Validate says which value is wrong and what is allowed. New does it too.
func (c Config) Validate() error {
	if c.BootURL == "" && c.APIURL == "" {
		return errors.New("agents: wanted a boot-url or an api-url: without one no agent finds its API")
	}
	for name, text := range map[string]string{"boot-url": c.BootURL, "api-url": c.APIURL} {
		if text != "" && !local(text) {
			return fmt.Errorf("agents: %s is %q: wanted one on loopback, like http://127.0.0.1:6385: nobody else reaches these agents", name, text)
		}
	}
	if host, _, err := net.SplitHostPort(c.Listen); err != nil || !loopback(host) {
		return fmt.Errorf("agents: listen is %q: wanted a loopback address with a port, like 127.0.0.1:6232", c.Listen)
	}
	if c.Boot < 0 || c.Step < 0 {
		return fmt.Errorf("agents: boot is %s and step is %s: wanted 0 or more", c.Boot, c.Step)
	}
	if c.Erase < 0 {
		return fmt.Errorf("agents: erase is %s: wanted 0 or more", c.Erase)
	}
	if c.Start < 0 {
		return fmt.Errorf("agents: start is %s: wanted 0 or more", c.Start)
	}
	if c.Link != 0 && !(c.Link >= 0.001) {
		return fmt.Errorf("agents: link is %v: wanted at least 0.001 Mbit/s, or 0 for no limit", c.Link)
	}
	if !(c.Speed > 0 && c.Speed <= 1e6) {
		return fmt.Errorf("agents: speed is %v: wanted more than 0, 1 being that of real agents", c.Speed)
	}
	return checkFaults(c.Faults)
}

// pause is how long an agent waits where a real one waits for d.
func (c Config) pause(d time.Duration) time.Duration { return time.Duration(float64(d) / c.Speed) }

// local reports whether a URL leads to this host.
func local(text string) bool {
	u, err := url.Parse(text)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https") && loopback(u.Hostname())
}

func loopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }
