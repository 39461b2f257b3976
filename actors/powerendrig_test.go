// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/ipmi"
	"ferrite/bmc/ipmi/engine"
	"ferrite/internal/config"
	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/memnet"
	"ferrite/node"
	"ferrite/notify"
	"ferrite/notify/nova"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// The cases of powerend_test.go run side by side, each with a node and a simulated BMC of its own. Two conductors
// with the real IPMI driver and the default settings share one store, on a fake clock.

// powerRun is a case with what has happened in it.
type powerRun struct {
	powerCase
	bmc   *sim.BMC
	moved atomic.Bool // the first conductor is dead, as far as this node can tell

	mu                    sync.Mutex // guards the fields below while the conductors run
	actions               []bmc.Action
	commits               int
	endedAt               time.Time     // of the request
	failed                bool          // it has ended with an error
	errorLasted           time.Duration // 0 = there was none
	startedAgainstRequest bool

	final     *node.Node
	runsAtEnd bool
	heard     []powerMessage
}

type powerMessage struct {
	name  string
	power node.PowerState
}

// meet lets the mishap begin if an action is the command of the case. Call end when the driver has returned.
func (r *powerRun) meet(action bmc.Action) (end func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if action == bmc.On && r.verb.Final() == node.PowerOff {
		r.startedAgainstRequest = true
	}

	isRepeat := len(r.actions) > 0 && r.actions[len(r.actions)-1] == action
	if isRepeat || !r.endedAt.IsZero() {
		return func() {}
	}
	r.actions = append(r.actions, action)
	if len(r.actions) != r.command {
		return func() {}
	}

	r.bmc.SetReactions(r.mishap.reaction)
	afterwards := sync.OnceFunc(r.afterReaction)
	time.AfterFunc(100*time.Millisecond, afterwards) // before the driver repeats its packet
	return afterwards
}

func (r *powerRun) afterReaction() {
	if !r.mishap.lasts {
		r.bmc.SetReactions()
	}
	if r.mishap.restart > 0 {
		r.bmc.SetDead(true)
		time.AfterFunc(r.mishap.restart, func() { r.bmc.SetDead(false) })
	}
}

// commit sees each version of the node before it is stored, and reports whether its conductor lives to store it.
func (r *powerRun) commit(n *node.Node) (stored bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if n.Owner.Name == self().Name {
		if r.moved.Load() {
			return false
		}
		r.commits++
		r.moved.Store(r.commits == r.takeover.commit)
		if r.moved.Load() && r.takeover.lost {
			return false
		}
	}

	switch {
	case r.endedAt.IsZero() && n.Intent == nil:
		r.endedAt, r.failed = time.Now(), n.LastError != ""
		r.bmc.SetReactions()
	case r.failed && n.LastError == "" && r.errorLasted == 0:
		r.errorLasted = max(time.Since(r.endedAt), 1)
	}
	return true
}

// powerRack has the runs by the UUIDs of their nodes.
type powerRack map[string]*powerRun

// hook shows the runs each commit that is not about to meet a conflict.
func (rack powerRack) hook(store *memory.Store) func(persistence.Tx) memory.Fault {
	return func(tx persistence.Tx) memory.Fault {
		n := written(tx)
		if n == nil {
			return memory.Fault{}
		}

		stored, _ := store.Node(n.UUID)
		if stored.Rev == tx.If[0].Rev && !rack[n.UUID].commit(n) {
			return memory.Fault{Err: persistence.ErrClosed}
		}
		return memory.Fault{}
	}
}

// rackDriver is a conductor's way to the BMCs.
type rackDriver struct {
	bmc.Power
	rack   powerRack
	serves func(*node.Node) bool
}

func (d rackDriver) SetPower(ctx context.Context, n *node.Node, action bmc.Action, p bmc.Permit) error {
	if !d.serves(n) {
		return errors.New("this conductor is dead")
	}

	end := d.rack[n.UUID].meet(action)
	defer end()
	return d.Power.SetPower(ctx, n, action, p)
}

// conductor configures the first conductor, or the heir of its nodes.
func (rack powerRack) conductor(t *testing.T, network *memnet.Network, force, isHeir bool) func(*Config) {
	cfg := ipmi.Defaults()
	cfg.Listen = func() engine.Socket { return network.ListenUDP() }
	client, err := ipmi.New(cfg)
	require.NoError(t, err)
	t.Cleanup(func() { client.Close(context.Background()) })

	serves := func(n *node.Node) bool { return rack[n.UUID].moved.Load() == isHeir }
	driver := client.Driver()
	driver.Power = rackDriver{driver.Power, rack, serves}

	return func(c *Config) {
		policy := c.Policy
		policy.ForcePower = force
		c.Settings = config.Defaults(Settings{})
		c.Policy = policy
		c.FirstRead = time.Second
		c.Drivers["ipmitool"] = driver
		c.Wanted = serves
		c.Encoder = &nova.Encoder{Inner: powerNotices{}}
	}
}

// powerNotices encodes only what the judge reads.
type powerNotices struct{}

func (powerNotices) Encode(x node.Notice) ([]notify.Message, error) {
	if !strings.HasPrefix(x.Action, "power_") {
		return nil, nil
	}
	return []notify.Message{{Subject: x.Action + "." + string(x.Status), Node: x.Node.UUID, Body: []byte(x.Node.PowerState)}}, nil
}

// bmcSpacing leaves too few nodes in a subnet for their silence to count as its outage.
const bmcSpacing = 16

// play runs the cases until their BMCs are back and all deadlines are over.
func play(t *testing.T, force bool, cases []powerCase) (runs []*powerRun) {
	bubble.Test(t, func(t *testing.T) {
		network := memnet.Use(t)
		fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = len(cases) * bmcSpacing })
		rack := powerRack{}
		ids := make([]string, len(cases))
		for i, c := range cases {
			ids[i] = uuid.NewString()
			rack[ids[i]] = &powerRun{powerCase: c, bmc: fleet.BMC(i * bmcSpacing)}
			runs = append(runs, rack[ids[i]])
		}

		configureHeir := rack.conductor(t, network, force, true)
		w := newWorld(t, rack.conductor(t, network, force, false))
		heir := &world{t: t, store: w.store, m: w.m}
		heir.start(node.Owner{Name: "c2", Incarnation: 8}, configureHeir)
		t.Cleanup(heir.end)

		for i, r := range runs {
			r.bmc.SetPower(r.recorded == node.PowerOn)
			w.enrollInstance(ids[i], fleet.Addr(i*bmcSpacing), r.powerCase)
		}
		time.Sleep(2 * time.Minute) // the first readings, which learn the machines

		w.store.SetHook(rack.hook(w.store))
		for i, r := range runs {
			r.bmc.SetPower(r.runs)
			w.must(ids[i], node.SetPower{Target: r.verb})
		}
		time.Sleep(bmcOutage + 12*time.Minute)

		w.store.SetHook(nil)
		rack.collect(w)
	})
	return runs
}

// enrollInstance creates an active node.
func (w *world) enrollInstance(id string, at netip.AddrPort, c powerCase) {
	w.create(func(n *node.Node) {
		n.UUID, n.InstanceUUID, n.DisablePowerOff = id, id, c.resets
		n.DriverInfo = map[string]any{
			"ipmi_address": at.Addr().String(), "ipmi_port": fmt.Sprint(at.Port()),
			"ipmi_username": "admin", "ipmi_password": "password",
		}
	})
	w.writeElsewhere(id, func(n *node.Node) { n.ProvisionState, n.PowerState = node.Active, c.recorded })
}

// collect gives each run its record, its machine's power and its messages.
func (rack powerRack) collect(w *world) {
	for id, r := range rack {
		r.final, _ = w.store.Node(id)
		r.runsAtEnd = r.bmc.Power()
	}

	events, err := w.store.Outbox(w.t.Context(), 0, 0, 100*len(rack))
	require.NoError(w.t, err)
	for _, e := range events {
		r, isOfNode := rack[e.Node]
		if !isOfNode {
			continue
		}

		m := powerMessage{e.Subject, node.PowerState(e.Body)}
		if nova.Takes(e.Subject) {
			var update struct{ Tag string }
			require.NoError(w.t, json.Unmarshal(e.Body, &update))
			m = powerMessage{"nova", map[string]node.PowerState{"POWER_ON": node.PowerOn, "POWER_OFF": node.PowerOff}[update.Tag]}
		}
		r.heard = append(r.heard, m)
	}
}
