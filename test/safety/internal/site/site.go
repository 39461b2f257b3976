// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package site

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/host/launch"
	"ferrite/internal/host/launch/launchtest"
	"ferrite/internal/testkit/testwait"
	"ferrite/test/internal/rig"
	"ferrite/test/safety/internal/timeline"
)

// Conductors is the size of the cluster.
const Conductors = 3

// Config describes a site.
type Config struct {
	Seed     uint64
	Binary   string
	Latest   string   // the binary of the latest release, from which the cluster is upgraded; "" = it is not
	LAN      *rig.LAN // nil = there are no partitions
	Reports  string   // the folder for the conductors' logs
	Settings map[string]string
	Log      *timeline.Log
}

// shortened are settings that let flows fail and recover in seconds. They leave room for the durations of package world.
var shortened = map[string]string{
	"gossip-profile": "mid", "disk-timeout": "4s", "graceful-shutdown-timeout": "5s", "log-level": "info",
	"sync-power-state-interval": "3s", "power-failure-recovery-interval": "5s", "power-state-change-timeout": "8s", "soft-power-off-timeout": "14s",
	"ipmi-min-command-interval": "0", "ipmi-command-retry-timeout": "6s", "ipmi-subnet-rate": "0",
	"redfish-connect-timeout": "3s", "redfish-read-timeout": "4s", "redfish-command-retry-timeout": "6s", "redfish-subnet-connect-rate": "0",
	"redfish-firmware-update-status-interval": "2s", "redfish-firmware-activation-time": "30s",
	"deploy-callback-timeout": "20s", "clean-callback-timeout": "20s", "service-callback-timeout": "20s", "rescue-callback-timeout": "20s",
	"inspect-wait-timeout": "20s", "agent-deploy-logs-collect": "never",
	"deploy-installer-timeout": "30s", "deploy-installer-settle-time": "6s",
	"neutron-timeout": "2s", "neutron-retry-timeout": "6s", "neutron-switch-timeout": "8s",
	"node-locked-retry-attempts": "1", "forced-power-on-interval": "50ms",
	"max-teardowns-per-hour": "0", // a search packs the teardowns of months into minutes
}

// The ports of each conductor, which has an address of its own.
const apiPort, bootPort, gossipPort, raftPort, remotePort, natsPort, routesPort = 16385, 16386, 16387, 16388, 16389, 16390, 16391

// Site is the cluster.
type Site struct {
	cfg     Config
	t       *testing.T
	members []*member
	key     string            // file
	help    map[string]string // of "serve", by binary
	started map[*member]bool  // since the cluster was last whole
	rewind  *rewind           // nil = none is prepared

	knowsMixedDrivers bool // the binary under test lets conductors have different drivers
	raised            bool // the cluster has had the newest version

	// Faults counts them by kind; 0 = that kind is not possible here.
	Faults map[string]int
	// ColdStarts counts how often most conductors have started together.
	ColdStarts int
}

// member is one conductor.
type member struct {
	index             int
	name, host        string
	binary, dir, logs string
	disk              *rig.Disk         // nil = a plain folder
	drivers           map[string]string // one of fewerDrivers; nil = it has all
	process           *launch.Process   // the latest; nil = none yet
}

// Start returns when the cluster is ready. It runs until the test ends.
func Start(t *testing.T, cfg Config) *Site {
	t.Helper()
	s := &Site{cfg: cfg, t: t, key: filepath.Join(t.TempDir(), "key"), help: map[string]string{}, Faults: map[string]int{}}
	s.started = map[*member]bool{}
	key, err := exec.Command(cfg.Binary, "cluster", "key").Output()
	require.NoError(t, err, "running %s", cfg.Binary)
	require.NoError(t, os.WriteFile(s.key, key, 0o600))
	for i := range Conductors {
		m := &member{index: i, name: fmt.Sprint("c", i+1), host: fmt.Sprintf("127.79.%d.%d", (uint64(os.Getpid())+cfg.Seed)%256, i+1), binary: cfg.Binary}
		if cfg.LAN != nil {
			m.host = cfg.LAN.Hosts[i]
		}
		if cfg.Latest != "" {
			m.binary = cfg.Latest
		}
		mount := t.TempDir()
		m.disk, m.dir, m.logs = rig.NewDisk(t, mount, "4G"), filepath.Join(mount, "data"), filepath.Join(cfg.Reports, m.name+".log")
		s.members = append(s.members, m)
	}
	t.Cleanup(s.killAll)
	if s.mixed() {
		cfg.Log.AddToAll(timeline.Mixed(true))
	}
	s.dealDrivers()
	s.recover()
	return s
}

func (m *member) at(port int) string { return fmt.Sprintf("%s:%d", m.host, port) }

func (s *Site) addresses(prefix string, port int) (all []string) {
	for _, m := range s.members {
		all = append(all, prefix+m.at(port))
	}
	return all
}

// APIs returns the URLs of the conductors' APIs.
func (s *Site) APIs() []string { return s.addresses("http://", apiPort) }

// Boots returns the URLs of their boot servers.
func (s *Site) Boots() []string { return s.addresses("http://", bootPort) }

// Command runs the command line of the binary under test, and returns all that it prints.
func (s *Site) Command(args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	c := exec.CommandContext(ctx, s.cfg.Binary, args...)
	c.Env = append(os.Environ(), "FERRITE_CONFIG=") // ignore a conductor that is installed on this host
	out, err := c.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// flags returns a conductor's settings, without those that its release does not have.
func (s *Site) flags(m *member) []string {
	if s.help[m.binary] == "" {
		help, err := exec.Command(m.binary, "serve", "--help").Output()
		if strings.Contains(string(help), "--help-all") { // before 0.8.0, --help listed every setting
			help, err = exec.Command(m.binary, "serve", "--help-all").Output()
		}
		require.NoError(s.t, err, "running %s", m.binary)
		s.help[m.binary] = string(help)
	}
	own := launch.Conductor{
		Name: m.name, Dir: m.dir, KeyFile: s.key, Expect: Conductors, Join: strings.Join(s.addresses("", gossipPort), ","),
		API: m.at(apiPort), Gossip: m.at(gossipPort), Raft: m.at(raftPort), Remote: m.at(remotePort), NATS: m.at(natsPort), Routes: m.at(routesPort),
	}
	flags := own.Flags()
	settings := map[string]string{"boot-listen": m.at(bootPort)}
	maps.Copy(settings, shortened)
	maps.Copy(settings, s.cfg.Settings)
	maps.Copy(settings, m.drivers)
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if strings.Contains(s.help[m.binary], "--"+name+" ") {
			flags = append(flags, "--"+name+"="+settings[name])
		} else if m.process == nil {
			s.t.Logf("%s runs without --%s, which its release does not have", m.name, name)
		}
	}
	return flags
}

// launch starts a conductor that does not run, as its service manager would.
func (s *Site) launch(m *member) {
	if m.process.Runs() {
		return
	}
	args := slices.Concat([]string{m.binary, "serve"}, s.flags(m))
	if s.cfg.LAN != nil {
		args = append(s.cfg.LAN.Inside(m.index), args...)
	}
	c := exec.Command(args[0], args[1:]...)
	c.Env = append(os.Environ(), "FERRITE_CONFIG=")
	p, err := launch.Start(c, m.logs)
	require.NoError(s.t, err)
	m.process = p

	wasCold := len(s.started) > Conductors/2
	s.started[m] = true
	if len(s.started) <= Conductors/2 || len(s.Faults) == 0 { // the first start has no records to doubt
		return
	}
	s.cfg.Log.AddToAll(timeline.ColdStart{})
	if !wasCold {
		s.ColdStarts++
	}
}

// stop sends a signal and waits for the process. Like a service manager, it kills one that takes too long.
func (m *member) stop(sig syscall.Signal) {
	m.process.Signal(sig)
	testwait.Poll(30*time.Second, func() bool { return !m.process.Runs() })
	m.process.Kill()
}

func (s *Site) killAll() {
	for _, m := range s.members {
		m.process.Signal(syscall.SIGKILL)
	}
	for _, m := range s.members {
		m.process.Kill()
	}
}

func (s *Site) mixed() bool {
	return slices.ContainsFunc(s.members, func(m *member) bool { return m.binary != s.cfg.Binary })
}

var probe = &http.Client{Timeout: 3 * time.Second}

// recovers starts the conductors that do not run, and reports whether the cluster becomes whole in time.
func (s *Site) recovers(within time.Duration) bool {
	return testwait.Poll(within, func() bool {
		for _, m := range s.members {
			s.launch(m)
		}
		time.Sleep(300 * time.Millisecond)
		return !slices.ContainsFunc(s.members, func(m *member) bool { return launchtest.Whole(probe, "http://"+m.at(apiPort), Conductors) != nil })
	})
}

func (s *Site) recover() {
	require.True(s.t, s.recovers(2*time.Minute), "the cluster has not recovered in two minutes; its logs are in %s", s.cfg.Reports)
	clear(s.started)
}

// Crashes returns the lines in which a conductor reports a defect of its own.
func (s *Site) Crashes() (lines []string) {
	for _, m := range s.members {
		text, err := os.ReadFile(m.logs)
		require.NoError(s.t, err)
		for line := range strings.Lines(string(text)) {
			if strings.Contains(line, "panic") || strings.HasPrefix(line, "fatal error") {
				lines = append(lines, fmt.Sprintf("%s: %.300s", m.name, line))
			}
		}
	}
	return lines
}
