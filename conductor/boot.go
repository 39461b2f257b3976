// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"time"

	"ferrite/deploy/boot"
	"ferrite/inventory"
	"ferrite/persistence"
)

// Boot is what machines that boot an agent are told.
type Boot struct {
	Listen  string   `setting:"boot_listen"`          // host:port of plain HTTP, as firmware has no certificates; "" = the site serves the files
	URL     string   `setting:"boot_url"`             // of that, for machines; "" = what they have asked
	Folders []string `setting:"boot_folders"`         // whose files may be served
	API     string   `setting:"agent_api_url"`        // "" = PublicEndpoint, else the API's address
	Append  string   `setting:"kernel_append_params"` // of the agent's kernel

	InspectAppend string `setting:"inspector.extra_kernel_params"` // added for inspection
}

// listenBoot serves machines that boot.
func (c *Conductor) listenBoot() error {
	if c.cfg.Boot.Listen == "" {
		return nil
	}
	ln, err := net.Listen("tcp", c.cfg.Boot.Listen)
	if err != nil {
		return fmt.Errorf("boot_listen %s: %w", c.cfg.Boot.Listen, err)
	}
	c.bootURL = "http://" + ln.Addr().String()
	if api := c.agentAPI(); !loopback(ln.Addr().String()) && !reachable(api) {
		c.log.Warn("agents are told to find the API where no other machine reaches it: set agent_api_url", "url", api)
	}
	mux := http.NewServeMux()
	mux.Handle("/boot/", boot.Handler{Machines: booting{c}, Keys: c.bootKeys, URL: c.cfg.Boot.URL, EFI: c.efi()})
	c.serveHTTP("boot files", &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute}, ln)
	return nil
}

// efi is iPXE for firmware that boots by HTTP: in a folder for boot files, or where Debian's package ipxe has it; "" = nowhere.
func (c *Conductor) efi() string {
	for _, folder := range append(slices.Clone(c.cfg.Boot.Folders), "/usr/lib/ipxe") {
		file := filepath.Join(folder, "snponly.efi")
		if i, err := os.Stat(file); err == nil && i.Mode().IsRegular() {
			return file
		}
	}
	return ""
}

// bootKeys sign the URLs of kernels and ramdisks: any conductor can check those of another.
func (c *Conductor) bootKeys() [][]byte {
	var out [][]byte
	for _, key := range append([][]byte{c.cfg.Key}, c.cfg.Keys...) {
		h := hmac.New(sha256.New, key)
		h.Write([]byte("boot"))
		out = append(out, h.Sum(nil))
	}
	return out
}

// booting answers machines out of the replica.
type booting struct{ c *Conductor }

var _ boot.Machines = booting{}

// Ramdisk is what the machine with this network card boots now.
func (b booting) Ramdisk(ctx context.Context, mac, from string) (boot.Ramdisk, error) {
	if b.c.stage.Load() < serving {
		return boot.Ramdisk{}, errors.New("this conductor is starting")
	}
	if _, err := b.c.store.ReadIndex(ctx); err != nil {
		return boot.Ramdisk{}, err
	}
	k, _ := b.c.store.Holder("mac/" + mac)
	p, ok := persistence.One[inventory.Port](b.c.store, k.ID)
	if !ok {
		b.c.log.Info("an unknown machine has asked what to boot", "mac", mac, "from", from)
		if n := b.c.standIn(); n != nil {
			return boot.Ramdisk{Node: unknownMachine, Params: b.c.bootParams(n, true), Fallback: true}, nil
		}
		return boot.Ramdisk{}, boot.ErrUnknown
	}
	n, ok := b.c.store.Node(p.NodeUUID)
	if !ok {
		return boot.Ramdisk{}, boot.ErrUnknown
	}
	agent := n.BootsAgent()
	b.c.log.Info("a machine has asked what to boot", "node", n.UUID, "mac", mac, "from", from, "agent", agent)
	if !agent {
		return boot.Ramdisk{}, nil
	}
	return boot.Ramdisk{Node: n.UUID, Params: b.c.bootParams(n, n.Inspects())}, nil
}

// reachable reports whether other machines may reach a URL, as far as its host tells.
func reachable(text string) bool {
	u, err := url.Parse(text)
	if err != nil {
		return false
	}
	ip := net.ParseIP(u.Hostname())
	return u.Hostname() != "localhost" && (ip == nil || !ip.IsLoopback() && !ip.IsUnspecified())
}

// agentAPI is where agents find the API.
func (c *Conductor) agentAPI() string {
	return cmp.Or(c.cfg.Boot.API, c.cfg.PublicEndpoint, c.apiURL)
}

// Open gives the kernel or ramdisk of a node that boots an agent.
func (b booting) Open(_ context.Context, uuid string, part boot.Part, from string) (boot.File, error) {
	n, ok := b.c.store.Node(uuid)
	if uuid == unknownMachine {
		n = b.c.standIn()
	} else if !ok || !n.BootsAgent() {
		n = nil
	}
	if n == nil {
		return boot.File{}, boot.ErrUnknown
	}
	b.c.log.Info("a machine fetches what it boots", "node", n.UUID, "part", string(part), "from", from)
	return boot.Open(b.c.ramdisk(n, part), b.c.cfg.Boot.Folders)
}
