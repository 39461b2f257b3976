// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sensors

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"ferrite/actors/monitor/visits"
	"ferrite/bmc"
	"ferrite/internal/config"
	"ferrite/node"
)

// rack is machines whose BMCs take 5 ms for an answer, and a collector that reads them.
type rack struct {
	*Collector
	nodes  []*node.Node
	cutOff bool // a reading fails if its round ends first

	mu    sync.Mutex // guards below
	asked []string   // in this order
	now   int        // BMCs that are being asked
	most  int        // at once
}

func newRack(change func(*Settings), names ...string) *rack {
	r := &rack{}
	for _, name := range names {
		r.nodes = append(r.nodes, &node.Node{
			UUID: name, Driver: "ipmi", ProvisionState: node.Enroll, Interfaces: map[string]string{"management": "ipmitool"},
		})
	}
	policy := config.Defaults(node.NewPolicy())
	set := Settings{Send: true, Nodes: true, Undeployed: true, Workers: 4}
	change(&set)
	r.Collector = New(Config{
		Settings: set, Host: "c1", Visits: &visits.Scheduler{}, Place: func(n *node.Node) visits.Visit { return visits.Visit{Node: n.UUID} },
		Store: r, Fleet: r, Sweep: r, Policy: &policy, Logger: slog.New(slog.DiscardHandler),
		Wanted:  func(n *node.Node) bool { return n.ConductorGroup == "" },
		Drivers: map[string]*bmc.Driver{"ipmitool": {Sensors: r, Skills: &node.Skills{}}, "noop": {Skills: &node.Skills{Pretends: true}}},
	})
	return r
}

func (r *rack) Nodes(_ *node.Node, fn func(n *node.Node) bool) {
	for _, n := range r.nodes {
		if !fn(n) {
			return
		}
	}
}

func (r *rack) Do(ctx context.Context, uuid string, _ node.Meta, _ node.Msg) (any, error) {
	r.mu.Lock()
	r.asked = append(r.asked, uuid)
	r.now++
	r.most = max(r.most, r.now)
	r.mu.Unlock()
	time.Sleep(5 * time.Millisecond)
	r.mu.Lock()
	r.now--
	r.mu.Unlock()
	if r.cutOff && ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return r.Sensors(ctx, nil)
}

func (*rack) Sensors(context.Context, *node.Node) (node.Sensors, error) {
	return node.Sensors{All: []node.Sensor{{ID: "Inlet Temp (0x5)", Type: "Temperature (0x01)"}}}, nil
}

func (*rack) Silent(string) bool { return false }

// TestWhoseSensorsAreRead: Ironic's filters, and ours that protect BMCs.
func TestWhoseSensorsAreRead(t *testing.T) {
	r := newRack(func(s *Settings) { s.Undeployed = false }, "m1")
	for name, x := range map[string]struct {
		change func(*node.Node)
		want   bool
	}{
		"enroll":      {func(*node.Node) {}, false},
		"active":      {func(n *node.Node) { n.ProvisionState = node.Active }, true},
		"maintenance": {func(n *node.Node) { n.ProvisionState, n.Maintenance = node.Active, true }, false},
		"failing":     {func(n *node.Node) { n.ProvisionState, n.SyncFails = node.Active, 1 }, false},
		"refused":     {func(n *node.Node) { n.ProvisionState, n.Refused = node.Active, &node.Refusal{Times: 1} }, false},
		"quarantined": {func(n *node.Node) { n.ProvisionState, n.Quarantined = node.Active, "x" }, false},
		"switched off": {func(n *node.Node) {
			n.ProvisionState, n.DriverInfo = node.Active, map[string]any{"background_readings": false}
		}, false},
		"noop": {func(n *node.Node) {
			n.ProvisionState, n.Interfaces = node.Active, map[string]string{"management": "noop"}
		}, false},
		"another's": {func(n *node.Node) { n.ProvisionState, n.ConductorGroup = node.Active, "elsewhere" }, false},
	} {
		c := r.nodes[0].Clone()
		x.change(c)
		if got := r.wants(c); got != x.want {
			t.Errorf("%s: read %v, wanted %v", name, got, x.want)
		}
	}
	r.Round(t.Context())
	if len(r.asked) != 0 {
		t.Errorf("an undeployed node was asked for its sensors: %v", r.asked)
	}
}

// TestARoundThatTakesTooLong: a node that was not reached comes first in the next round.
func TestARoundThatTakesTooLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var names []string
		for i := range 6 {
			names = append(names, fmt.Sprint("m", i))
		}
		r := newRack(func(s *Settings) { s.Workers, s.Wait = 1, 12*time.Millisecond }, names...)
		r.Round(t.Context())
		if s := r.Stats(); s.Late != 3 || s.Read != 3 {
			t.Errorf("of 6 machines that take 5 ms each, %d were late and %d read in 12 ms: wanted 3 and 3", s.Late, s.Read)
		}
		r.asked = nil
		r.cfg.Wait = 0
		r.Round(t.Context())
		if want := []string{"m3", "m4", "m5", "m0", "m1", "m2"}; !slices.Equal(r.asked, want) {
			t.Errorf("the next round asked %v: wanted %v", r.asked, want)
		}
		if r.most > 1 {
			t.Errorf("%d machines were asked at once: wanted one, by one worker", r.most)
		}
	})
}

func TestAReadingThatItsRoundCutsOffComesEarlierInTheNext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRack(func(s *Settings) { s.Workers, s.Wait = 1, 12*time.Millisecond }, "m0", "m1", "m2")
		r.cutOff = true
		r.Round(t.Context())
		r.Round(t.Context())
		if s := r.Stats(); len(r.newest) != 3 || s.Late != 2 {
			t.Errorf("%d machines have values after %v, and %d were late: wanted 3 and 2", len(r.newest), r.asked, s.Late)
		}
	})
}
