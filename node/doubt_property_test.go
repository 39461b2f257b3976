// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// harms is the test's own opinion of an effect, apart from the rules.
func harms(e Effect) bool {
	cuts := e.Kind == DrivePower && e.Act != "" && e.Act != PowerOn || e.Step.is("deploy", "tear_down_agent") && e.Kind == RunStep
	bootsRamdisk := e.Kind == SetBoot && e.Device != "disk"
	works := e.Kind == RunStep && (e.Step.Agent || e.Step.OnChildren)
	return cuts || bootsRamdisk || works
}

// doubted returns a copy of the walk after a start under doubt.
func (w *flowWalk) doubted() *flowWalk {
	c := &flowWalk{story: &story{env: w.env, n: w.n.Clone(), ids: w.ids}, t: w.t, random: w.random, unwiped: true, trail: []string{"doubt in " + string(w.n.ProvisionState)}}
	c.env.Self.Incarnation++
	c.env.Facts.Trust = Trust{Doubt: true, Doubted: c.n.Rev + 1}
	c.send(Activated{})
	c.n.Rev++
	return c
}

// besideATenant lets hours pass while the machine runs a tenant's system. It handles effects as an actor does.
func (w *flowWalk) besideATenant() {
	tenant := Sight{Power: PowerOn, BootsDisk: true}
	for range 12 {
		if len(w.effects) == 0 {
			w.env.Now = w.env.Now.Add(time.Hour)
			w.send(Activated{})
			w.send(SyncSample{Rev: w.n.Rev, State: PowerOn})
			continue
		}
		e := w.effects[0]
		w.effects = w.effects[1:]
		m := e.Done()
		if m.State = e.Want; w.n.LooksFirst(e) {
			m.Sight, m.NotBegun = &tenant, w.n.Objection(tenant).Why != ""
		}
		w.must(m.NotBegun || !harms(e), "the tenant is harmed in phase "+e.Phase)
		if e.Kind == FollowStep && !e.Step.PreparesFile() {
			m.Gone, m.Err = true, "connection refused"
		}
		w.send(m)
	}
}

// Wherever a flow stands, neither doubt nor its lifting harms a machine that was deployed since (L6).
func TestDoubtedRecordsHarmNoTenant(t *testing.T) {
	open := 0
	for seed := range uint64(10) {
		w := &flowWalk{story: newStory(), t: t, random: rand.New(rand.NewPCG(seed, 2))}
		w.env.Facts.Drivers, w.env.Facts.Findings = maps.Clone(RealDrivers), &Findings{}
		maps.Copy(w.env.Facts.Drivers, MoreDrivers)
		w.env.Policy.BootRetry, w.env.Policy.OffInCleanFail = time.Duration(seed%2)*time.Minute, true
		w.n = w.fresh("ipmi")
		w.n.ProvisionState, w.n.DisablePowerOff = Manageable, seed%5 == 0
		maps.Copy(w.n.Interfaces, map[string]string{"deploy": "direct", "inspect": "agent", "rescue": "agent"})
		for range 200 {
			if w.act(); w.n.InFlow() {
				open++
			}
			for _, liftsAtOnce := range []bool{false, true} {
				c := w.doubted()
				if !liftsAtOnce {
					c.besideATenant()
				}
				c.env.Facts.Trust.Doubt = false
				c.besideATenant()
			}
		}
	}
	assert.Greater(t, open, 1000)
}
