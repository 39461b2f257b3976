// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"ferrite/actors/internal/permit"
	"ferrite/bmc"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/persistence"
)

// reaction is what a BMC does with one request.
type reaction struct {
	Does  string
	Takes time.Duration
}

// stubborn is a BMC that goes through its reactions for ever, behind a driver that has no limit but its context.
type stubborn struct {
	bmc.Boot
	reads, commands []reaction
	read            int
	sent            []time.Time
	actions         []bmc.Action
	on              bool
}

func (s *stubborn) react(ctx context.Context, r reaction, changes bool) error {
	select {
	case <-time.After(r.Takes):
	case <-ctx.Done():
		return &bmc.Error{Later: true, Unknown: changes, Err: context.Cause(ctx)}
	}
	switch r.Does {
	case "refuse":
		return &bmc.Error{Later: true, Tries: 1, Err: errors.New("0xd5")}
	case "lose":
		return &bmc.Error{Later: true, Unknown: changes, Tries: 1, Err: errors.New("no answer")}
	case "busy past the permit":
		return &bmc.Error{Tries: 1, Err: bmc.ErrPermit}
	case "silent past the permit":
		return &bmc.Error{Unknown: true, Tries: 1, Err: bmc.ErrPermit}
	default:
		return nil
	}
}

func (s *stubborn) PowerState(ctx context.Context, _ *node.Node) (node.PowerState, error) {
	s.read++
	if err := s.react(ctx, s.reads[(s.read-1)%len(s.reads)], false); err != nil {
		return node.PowerUnknown, err
	}
	return word(s.on), nil
}

func (s *stubborn) SetPower(ctx context.Context, _ *node.Node, a bmc.Action, _ bmc.Permit) error {
	if ctx.Err() != nil {
		return &bmc.Error{Later: true, Err: context.Cause(ctx)}
	}
	r := s.commands[len(s.sent)%len(s.commands)]
	s.sent, s.actions = append(s.sent, time.Now()), append(s.actions, a)
	if r.Does == "obey" {
		s.on = a == bmc.On || a == bmc.Reset
	}
	if strings.HasSuffix(r.Does, "the permit") {
		r.Takes = permitTime
	}
	return s.react(ctx, r, true)
}

func (s *stubborn) SetBootDevice(ctx context.Context, n *node.Node, _ string, _ bool, p bmc.Permit) (*node.Learned, error) {
	return nil, s.SetPower(ctx, n, bmc.NMI, p)
}

const permitTime = 10 * time.Second

// oneNode is a log that holds one node, and has no leader until a given time.
type oneNode struct {
	n    *node.Node
	back time.Time
}

func (o oneNode) Node(string) (*node.Node, bool) { return o.n, true }

func (o oneNode) ReadIndex(ctx context.Context) (node.Rev, error) {
	select {
	case <-time.After(time.Until(o.back)):
		return 1, nil
	case <-ctx.Done():
		return 0, persistence.ErrNoQuorum
	}
}

// performOn does one effect in a bubble. An effect that has not ended after a day is stopped.
func performOn(t *testing.T, d *bmc.Driver, e node.Effect, outage time.Duration) (done node.Done, took time.Duration) {
	bubble.Test(t, func(t *testing.T) {
		n := &node.Node{UUID: "n", Interfaces: map[string]string{"power": "ipmitool", "management": "ipmitool"}, Intent: &node.Intent{ID: "op", Class: e.Class}}
		ctx, stop := context.WithTimeout(t.Context(), 24*time.Hour)
		defer stop()
		r := runner(ctx, d, oneNode{n: n, back: time.Now().Add(outage)}) // the BMC says when a permit has ended
		r.Permits.Grant(n, permit.Now())
		began := time.Now()
		done, _ = r.unprotected(n).Perform(e)
		took = time.Since(began)
	})
	return done, took
}

func TestEveryOperationEndsWithinItsLimits(t *testing.T) { // S9
	const s = time.Second
	reactions := func(does ...string) *rapid.Generator[[]reaction] {
		return rapid.SliceOfN(rapid.Custom(func(r *rapid.T) reaction {
			return reaction{rapid.SampledFrom(does).Draw(r, "does"), rapid.SampledFrom([]time.Duration{0, 0, s, 9 * s, 55 * s, time.Hour}).Draw(r, "takes")}
		}), 1, 5)
	}
	for range 10 {
		rapid.Check(t, func(r *rapid.T) {
			caps := rapid.SampledFrom([]bmc.Capabilities{
				{Retry: 60 * s, Finish: 30 * s}, {Retry: 10 * s, Finish: 30 * s}, {Retry: 90 * s, Finish: 900 * s}, {Retry: s, Finish: 900 * s},
			}).Draw(r, "limits")
			e := rapid.SampledFrom([]node.Effect{
				{Kind: node.DrivePower, Class: node.Repeat, Act: node.PowerOff, Want: node.PowerOff, Read: true},
				{Kind: node.DrivePower, Class: node.Repeat, Act: node.PowerOff, Want: node.PowerOff, Read: true, Again: true},
				{Kind: node.DrivePower, Class: node.Repeat, Act: node.PowerOff, Want: node.PowerOff, Read: true, Grace: 30 * s},
				{Kind: node.DrivePower, Class: node.Repeat, Act: node.SoftPowerOff, Want: node.PowerOff, Read: true},
				{Kind: node.DrivePower, Class: node.Repeat, Act: node.PowerOn, Want: node.PowerOn},
				{Kind: node.DrivePower, Class: node.Once, Act: node.Rebooting},
				{Kind: node.SendNMI, Class: node.Once},
				{Kind: node.SetBoot, Class: node.Repeat},
				{Kind: node.Verify},
			}).Draw(r, "effect")
			e.Timeout = rapid.SampledFrom([]time.Duration{4 * s, 60 * s, 600 * s}).Draw(r, "wait")
			m := &stubborn{
				on:       true,
				reads:    reactions("obey", "obey", "refuse", "lose").Draw(r, "reads"),
				commands: reactions("obey", "ignore", "refuse", "lose", "busy past the permit", "silent past the permit").Draw(r, "commands"),
			}
			done, took := performOn(t, &bmc.Driver{Caps: caps, Power: m, Boot: m}, e, 0)

			limit, lastRead := caps.Retry+caps.Finish, leastRead*s
			if e.Kind == node.DrivePower {
				limit = caps.Retry + e.Timeout + lastRead
			}
			if e.Grace > 0 {
				limit += e.Grace + lastRead + s
			}
			most := mostTries + 1 // and one for each permit that ends while the BMC is busy
			if strings.Contains(fmt.Sprint(m.commands), "the permit") {
				most += int(limit / permitTime)
			} else if e.Class == node.Once {
				most = 1
			}
			if took > limit+permitPause || len(m.sent) > most {
				r.Fatalf("%d commands in %s: wanted %d in %s at most; %+v", len(m.sent), took, most, limit, done)
			}
		})
	}
}

func TestASystemIsAskedToShutDownBeforeItsPowerIsCut(t *testing.T) {
	e := node.Effect{Kind: node.DrivePower, Act: node.PowerOff, Want: node.PowerOff, Read: true, AskFor: 10 * time.Minute, Timeout: time.Minute}
	for first, want := range map[string][]bmc.Action{"obey": {bmc.SoftOff}, "ignore": {bmc.SoftOff, bmc.Off}} {
		m := &stubborn{on: true, reads: []reaction{{Does: "obey"}}, commands: []reaction{{Does: first}, {Does: "obey"}}}
		done, took := performOn(t, &bmc.Driver{Caps: bmc.Capabilities{Retry: time.Minute}, Power: m}, e, 0)
		if waited := took >= e.AskFor; done.Err != "" || !slices.Equal(m.actions, want) || waited != (first == "ignore") {
			t.Errorf("the system does %q: found %s after %s, %+v: wanted %s", first, m.actions, took, done, want)
		}
	}
}

func TestARefusedPowerCommandBacksOffAndReportsTimeAndCount(t *testing.T) {
	m := &stubborn{on: true, reads: []reaction{{Does: "obey"}}, commands: []reaction{{Does: "refuse"}}}
	e := node.Effect{Kind: node.DrivePower, Act: node.PowerOff, Want: node.PowerOff, Read: true, Timeout: time.Minute}
	done, _ := performOn(t, &bmc.Driver{Caps: bmc.Capabilities{Retry: time.Minute}, Power: m}, e, 0)
	var pauses []time.Duration
	for i := range m.sent[1:] {
		pauses = append(pauses, m.sent[i+1].Sub(m.sent[i]))
	}
	if fmt.Sprint(pauses) != "[2s 4s 8s 15s 15s 15s]" || !strings.HasSuffix(done.Err, `0xd5; the machine is still "power on"; gave up after 1m0s and 7 tries`) {
		t.Errorf("pauses %v, error %q", pauses, done.Err)
	}
}

// careful checks its permit before each command.
type careful struct{ *stubborn }

func (c careful) SetPower(ctx context.Context, n *node.Node, a bmc.Action, p bmc.Permit) error {
	if err := p.OK(ctx); err != nil {
		return err
	}
	return c.stubborn.SetPower(ctx, n, a, p)
}

func TestAnOutageOfTheLogDoesNotUseUpTheDeadline(t *testing.T) { // S9
	m := careful{&stubborn{on: true, reads: []reaction{{Does: "obey"}}, commands: []reaction{{Does: "obey"}}}}
	e := node.Effect{Kind: node.DrivePower, Act: node.PowerOff, Want: node.PowerOff, Read: true, Timeout: time.Minute}
	done, _ := performOn(t, &bmc.Driver{Caps: bmc.Capabilities{Retry: time.Minute}, Power: m}, e, time.Hour)
	if done.Err != "" || len(m.sent) != 1 || m.on {
		t.Errorf("%d commands, on %v: %+v", len(m.sent), m.on, done)
	}
}

func TestTheGateIsAskedAfterTheWaitForAPermit(t *testing.T) { // G1, S9
	bubble.Test(t, func(t *testing.T) {
		m := careful{&stubborn{on: true, reads: []reaction{{Does: "obey"}}, commands: []reaction{{Does: "obey"}}}}
		n := &node.Node{UUID: "n", Intent: &node.Intent{ID: "op"}}
		log := oneNode{n: n, back: time.Now().Add(time.Hour)}
		r := runner(t.Context(), &bmc.Driver{Caps: bmc.Capabilities{Retry: time.Minute}, Power: m}, log)
		r.Permits.Grant(n, permit.Stamp{}) // long ago
		var asked []time.Time
		admit := func(ctx context.Context) (gate.Pass, error) {
			asked = append(asked, time.Now())
			return r.unprotected(n).admit(ctx)
		}
		done, _ := r.On(n, gate.SwitchesOff, admit).Perform(node.Effect{Kind: node.DrivePower, Act: node.PowerOff, Want: node.PowerOff, Timeout: time.Minute})
		if done.Err != "" || len(asked) != 1 || asked[0].Before(log.back) {
			t.Errorf("the gate was asked at %v, and the log was back at %v: %+v", asked, log.back, done)
		}
	})
}

func TestADeadlineThatEndsBetweenTwoPermitsReportsTimeAndCount(t *testing.T) {
	m := &stubborn{on: true, reads: []reaction{{Does: "obey"}}, commands: []reaction{{Does: "busy past the permit"}}}
	for _, wait := range []time.Duration{550 * time.Millisecond, 5 * time.Second} { // it ends in a pause, and in a try
		e := node.Effect{Kind: node.DrivePower, Act: node.PowerOff, Want: node.PowerOff, Read: true, Timeout: wait}
		done, _ := performOn(t, &bmc.Driver{Caps: bmc.Capabilities{Retry: time.Minute}, Power: m}, e, 0)
		if !strings.Contains(done.Err, "gave up after") || strings.Contains(done.Err, "permit") {
			t.Errorf("%s: %s", wait, done.Err)
		}
	}
}

// unprotected returns the Op of a machine without protections.
func (r *Runner) unprotected(n *node.Node) *Op {
	pass, _ := gate.Check[any](n.UUID, gate.All, gate.Accepted, nil)
	return r.On(n, gate.All, func(context.Context) (gate.Pass, error) { return pass, nil })
}
