// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package world

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simcloud"
	"ferrite/test/safety/internal/timeline"
)

// Config describes a world.
type Config struct {
	Seed     uint64
	Machines int
	Host     string // the address at which the conductors reach this process
	Log      *timeline.Log
}

// World holds the simulators.
type World struct {
	Machines []*Machine
	Pairs    []*Pair

	cfg     Config
	fleet   *sim.Fleet
	redfish *redfish.Server
	farm    *agents.Farm
	cloud   *simcloud.Cloud
	images  string // URL
	front   string // URL of the load balancer
	behind  atomic.Pointer[backends]
}

// Start runs a world until the test ends.
func Start(t *testing.T, cfg Config) *World {
	t.Helper()
	w := &World{cfg: cfg}
	for i := range cfg.Machines {
		if i%2 == 0 {
			w.Pairs = append(w.Pairs, newPair(w, i))
		}
		p := w.Pairs[i/2]
		m := newMachine(w, p, i)
		w.Machines, p.Machines = append(w.Machines, m), append(p.Machines, m)
	}
	w.images, w.front = w.serve(t, w.serveImage), w.serve(t, w.passOn)
	w.startCloud(t)

	bmcs := sim.Defaults()
	bmcs.BMCs, bmcs.Listen, bmcs.Seed, bmcs.Hurry, bmcs.Witness = cfg.Machines, "0.0.0.0:0", int64(cfg.Seed), hurry, w.witness
	bmcs.Sessions = 16 // those of killed conductors last a minute, which is not hurried
	bmcs.Hardware = func(i int) sim.Hardware { return sim.Hardware{Serial: fmt.Sprintf("SN%06d", i)} }
	var err error
	w.fleet, err = sim.New(bmcs)
	require.NoError(t, err)
	w.redfish, err = redfish.New(redfish.Config{Listen: ":0", Plain: true}, w.fleet)
	require.NoError(t, err)
	w.farm, err = agents.New(agents.Config{
		BootURL: w.front, Listen: cfg.Host + ":0", Boot: 500 * time.Millisecond, Step: 500 * time.Millisecond, Speed: hurry, Seed: int64(cfg.Seed),
	}, w.fleet)
	require.NoError(t, err)

	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	for _, run := range []func(context.Context) error{w.fleet.Run, w.redfish.Run, w.farm.Run, w.keepTime} {
		running.Go(func() {
			if err := run(ctx); err != nil {
				t.Errorf("a simulator has stopped: %v", err)
			}
		})
	}
	t.Cleanup(func() { stop(); running.Wait() })
	for _, m := range w.Machines {
		require.NoError(t, m.assemble())
	}
	return w
}

func (w *World) serve(t *testing.T, handle http.HandlerFunc) (url string) {
	t.Helper()
	l, err := net.Listen("tcp", w.cfg.Host+":0")
	require.NoError(t, err)
	server := &http.Server{Handler: handle, ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(l) }() // it ends with Close
	t.Cleanup(func() { _ = server.Close() })
	return "http://" + l.Addr().String()
}

// keepTime lets tasks and delayed changes happen when they are due. A Redfish BMC would otherwise catch up at its next request.
func (w *World) keepTime(ctx context.Context) error {
	for ctxtime.Sleep(ctx, 50*time.Millisecond) {
		for _, m := range w.Machines {
			m.redfishBMC().Writing()
		}
	}
	return nil
}

func (w *World) witness(e sim.Event) {
	m := w.Machines[e.Machine]
	switch e.Kind {
	case sim.SystemStarts, sim.Boots, sim.GoesOff:
		m.system.Store(e.Kind == sim.SystemStarts)
		m.followBoots(e.Kind)
	case sim.DriveChanged:
		m.witnessDisk(e)
		return
	default:
	}
	w.cfg.Log.Add(e.Machine, timeline.Saw(e))
	if e.Kind == sim.Commanded && m.isStart(e.Detail) {
		w.cfg.Log.Add(e.Machine, timeline.StartSent{})
	}
}

var (
	ipmiStart    = regexp.MustCompile(`^chassis control: (power on|power cycle|reset)$`)
	redfishStart = regexp.MustCompile(`/Systems/.*"ResetType": ?"(On|ForceOn|ForceRestart|GracefulRestart|PowerCycle)"`)
)

// isStart reports whether a command starts the machine. A Redfish BMC reports the request, and maybe much later its own chassis command.
func (m *Machine) isStart(command string) bool {
	if m.Redfish {
		return redfishStart.MatchString(command)
	}
	return ipmiStart.MatchString(command)
}

// Settings are the conductors' flags that lead to this world.
func (w *World) Settings() map[string]string {
	settings := map[string]string{
		"boot-url": w.front, "agent-api-url": w.front, "bootloader": w.images + "/grub.efi",
		"deploy-kernel": w.images + "/kernel", "deploy-ramdisk": w.images + "/ramdisk",
		"neutron-auth-url": w.cloud.AuthURL(), "neutron-username": simcloud.ServiceUser, "neutron-password": simcloud.Password,
		"neutron-project-name": simcloud.ServiceProject, "enabled-network-interfaces": "noop,flat,neutron",
	}
	for i, purpose := range purposes {
		settings["neutron-"+purpose+"-network"] = ownNetwork(i)
	}
	return settings
}
