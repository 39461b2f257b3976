// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"net/http"
	"runtime"
	"testing"
	"time"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// TestCrowd: agents that only wait have no goroutine, and cost little memory.
func TestCrowd(t *testing.T) {
	slow.Costly(t)
	const n = 3000
	r := newRig(t, n, func(c *Config) { c.Speed = 1 })
	memory := func() uint64 {
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	before, idle := memory(), runtime.NumGoroutine()
	for i := range n {
		r.fleet.BMC(i).SetPower(true)
	}
	if !testwait.Poll(5*time.Minute, func() bool { return r.Stats().Heartbeats >= n }) {
		t.Fatalf("%+v of %d agents", r.Stats(), n)
	}
	r.Farm.client.CloseIdleConnections()
	r.api.CloseClientConnections()
	for len(r.api.beaten) > 0 {
		<-r.api.beaten
	}
	r.api.set(func() { r.api.beats, r.api.tokens, r.api.asked = nil, nil, nil })
	if !testwait.Poll(testwait.Timeout, func() bool { return runtime.NumGoroutine() <= idle+50 }) {
		t.Fatalf("%d goroutines for %d agents that wait", runtime.NumGoroutine()-idle, n)
	}
	if each := (int64(memory()) - int64(before)) / n; each > 3072 {
		t.Errorf("an agent that waits takes %d bytes", each)
	} else {
		t.Logf("%d bytes an agent", each)
	}
}

// TestHeartbeatTimes are those of a real agent.
func TestHeartbeatTimes(t *testing.T) {
	r := newRig(t, 1, func(c *Config) { c.Speed = 1 })
	r.on(0)
	p := r.machines[0].agent
	in := func() time.Duration {
		r.machines[0].mu.Lock()
		defer r.machines[0].mu.Unlock()
		return p.due.Sub(p.last)
	}
	r.until(0, "the next one planned", func(Ledger) bool { return in() > 0 })
	if d := in(); d < 90*time.Second-time.Second || d > 180*time.Second+time.Second {
		t.Errorf("the next heartbeat comes after %v, wanted 90 to 180 s", d)
	}
	r.machines[0].mu.Lock()
	p.last = p.last.Add(-7 * time.Second) // a command ends 7 s after the last heartbeat: the agent looks again after 10
	p.hurry()
	r.machines[0].mu.Unlock()
	if d := in(); d < 9*time.Second || d > 11*time.Second {
		t.Errorf("the end of a command is told %v after the last heartbeat, wanted 10 s", d)
	}
}

func BenchmarkCommand(b *testing.B) {
	r := newRig(b, 1, nil)
	a := r.on(0)
	for b.Loop() {
		if _, err := a.Tell(b.Context(), "standby.sync", nil, nil); err != nil {
			b.Fatal(err)
		}
	}
}

// In a crowd, a request can wait for its turn until after its machine was switched off.
func TestAnAgentThatHasEndedSendsNothing(t *testing.T) {
	r := newRig(t, 1, nil)
	r.on(0)
	m := &r.machines[0]
	m.mu.Lock()
	p := m.agent
	m.mu.Unlock()
	api, before := p.params["ipa-api-url"], r.api.count("GET /v1/lookup")
	lookUp := func() error {
		_, _, err := p.ask(http.MethodGet, api+p.lookupPath(), nil, nil)
		return err
	}
	if err := lookUp(); err != nil {
		t.Fatal(err)
	}
	r.fleet.BMC(0).SetPower(false)
	r.state(0, Off)
	if err := lookUp(); err == nil || r.api.count("GET /v1/lookup") != before+1 {
		t.Errorf("a machine that is off has looked up its node: %v", err)
	}
}
