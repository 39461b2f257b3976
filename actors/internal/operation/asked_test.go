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
	"ferrite/internal/config"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/node/rules"
)

// The requested state wins. The test runs sequences of lost, repeated, late and odd answers to power commands, with and without force,
// through restarts, in virtual time. In the end record and machine agree; they match the request, or the operation has reported a
// failure or an unknown outcome; and the machine was never switched the other way.
func TestWhatWasAskedForRemains(t *testing.T) {
	for range 10 { // a life takes half a millisecond
		rapid.Check(t, func(r *rapid.T) {
			l := drawLife(r)
			var wrong string
			bubble.Test(t, func(t *testing.T) { wrong = l.live(t) })
			if wrong != "" {
				r.Fatalf("%s\n%s", wrong, strings.Join(l.log, "\n"))
			}
		})
	}
}

// TestOddAnswersToPowerCommands runs examples of these sequences and checks the resulting commands.
func TestOddAnswersToPowerCommands(t *testing.T) {
	const s = time.Second
	on, off, soft := bmc.On, bmc.Off, bmc.SoftOff
	for _, x := range []struct {
		name   string
		on     bool
		target node.PowerState
		moods  []mood
		sent   []bmc.Action
		told   string // "" = success
	}{
		{"off, then error codes instead of the state", true, node.PowerOff, []mood{{Mumble: 3 * s}}, []bmc.Action{off}, ""},
		{"on, then error codes instead of the state", false, node.PowerOn, []mood{{Mumble: 30 * s}}, []bmc.Action{on}, ""},
		{"reboot, then error codes instead of the state", true, node.Rebooting, []mood{{Mumble: 3 * s}, {Mumble: 3 * s}}, []bmc.Action{off, on}, ""},
		{"off, then silence", true, node.PowerOff, []mood{{Away: 50 * s}}, []bmc.Action{off}, ""},
		{"off, then silence for longer than anybody waits", true, node.PowerOff, []mood{{Away: 75 * s}}, []bmc.Action{off}, "outcome unknown"},
		{"reboot, then silence for longer than anybody waits", true, node.Rebooting, []mood{{Away: 120 * s}}, []bmc.Action{off}, "outcome unknown"},
		{"the answer to off is lost", true, node.PowerOff, []mood{{Code: 1}}, []bmc.Action{off}, ""},
		{"off itself is lost", true, node.PowerOff, []mood{{Code: 1, Lost: true}}, []bmc.Action{off, off}, ""},
		{"off is refused, as it was carried out before", true, node.PowerOff, []mood{{Code: 0xd5}}, []bmc.Action{off}, ""},
		{"off is carried out, and its answer says nothing", true, node.PowerOff, []mood{{Code: 0xce}}, []bmc.Action{off}, ""},
		{"soft off is carried out slowly, and its answer says nothing", true, node.SoftPowerOff, []mood{{Code: 0xc3, Lag: s / 2}}, []bmc.Action{soft}, ""},
		{"on is refused for some seconds after off", true, node.Rebooting, []mood{{}, {Code: 0xd5, Lost: true}, {Code: 0xd6, Lost: true}}, []bmc.Action{off, on, on, on}, ""},
		{"on is taken some seconds after off, and nothing comes of it", true, node.Rebooting, []mood{{}, {Lost: true}}, []bmc.Action{off, on, on}, ""},
		{"off is taken, and nothing ever comes of it", true, node.PowerOff, []mood{{Lost: true}, {Lost: true}}, []bmc.Action{off, off}, `it is still "power on"`},
		{"off is refused to the end", true, node.PowerOff, slices.Repeat([]mood{{Code: 0xd6, Lost: true}}, 99), slices.Repeat([]bmc.Action{off}, mostTries), `0xd6; the machine is still "power on"`},
	} {
		for _, force := range []bool{true, false} {
			bubble.Test(t, func(t *testing.T) {
				l := &life{target: x.target, force: force, recorded: word(x.on), on: x.on, moods: slices.Clone(x.moods), switched: map[node.PowerState]int{}}
				wrong, sent := l.live(t), x.sent
				if force && x.target.IsReboot() && x.told != "" { // the power sync starts it
					sent = append(slices.Clip(sent), on)
				}
				if wrong != "" || !slices.Equal(l.sent, sent) || (l.told == "") != (x.told == "") || !strings.Contains(l.told, x.told) {
					t.Errorf("%s, force %v: %s; sent %s, told %q; wanted %s and %q\n%s", x.name, force, wrong, l.sent, l.told, sent, x.told, strings.Join(l.log, "\n"))
				}
			})
		}
	}
}

// mood is how a BMC handles one power command.
type mood struct {
	Code   byte          // 0 = taken, 1 = no answer, 2 = its answer comes late, else the completion code
	Lost   bool          // it is not carried out, whatever the answer says
	Lag    time.Duration // until the machine has changed
	Away   time.Duration // for how long the BMC is silent afterwards
	Mumble time.Duration // for how long it answers reads with an error code when it is back
	Stale  time.Duration // for how long it then reports the previous state
}

// life is one request to a machine with such a BMC, and half an hour of power sync.
type life struct {
	target   node.PowerState
	force    bool
	recorded node.PowerState
	moods    []mood
	restarts []time.Duration // the process dies so long after the request, after the one before
	log      []string
	sent     []bmc.Action // commands that came to the BMC
	told     string       // the operation's error, if it failed

	on       bool
	changes  time.Time // when the machine changes its power, zero = it does not
	away     time.Time
	mumbles  time.Time
	stale    time.Time
	before   node.PowerState // the state that it reports until then
	switched map[node.PowerState]int
}

func drawLife(r *rapid.T) *life {
	l := &life{
		target:   rapid.SampledFrom([]node.PowerState{node.PowerOff, node.PowerOn, node.Rebooting, node.SoftPowerOff, node.SoftRebooting}).Draw(r, "target"),
		force:    rapid.Bool().Draw(r, "force"),
		on:       rapid.Bool().Draw(r, "on"),
		switched: map[node.PowerState]int{},
	}
	l.recorded = word(l.on)
	if rapid.IntRange(0, 9).Draw(r, "stale") == 9 {
		l.recorded = word(!l.on) // somebody has pressed the button
	}
	seconds := func(r *rapid.T, most int, name string) time.Duration {
		if rapid.Bool().Draw(r, name+" at all") {
			return time.Duration(rapid.IntRange(0, most).Draw(r, name)) * time.Second
		}
		return 0
	}
	for range rapid.IntRange(0, 2).Draw(r, "restarts") {
		l.restarts = append(l.restarts, time.Duration(rapid.IntRange(0, 200_000).Draw(r, "restart"))*time.Millisecond)
	}
	l.moods = rapid.SliceOfN(rapid.Custom(func(r *rapid.T) mood {
		m := mood{
			Code: rapid.SampledFrom([]byte{0, 0, 0, 1, 2, 0xc0, 0xc3, 0xce, 0xd5, 0xd6, 0xff}).Draw(r, "code"), Lost: rapid.Bool().Draw(r, "lost"),
			Lag: seconds(r, 20, "lag"), Away: seconds(r, 120, "away"), Mumble: seconds(r, 30, "mumble"),
		}
		if len(l.restarts) == 0 { // nobody can know what a BMC said before
			m.Stale = seconds(r, 30, "stale")
		}
		switch m.Code {
		case 0, 2:
			m.Lost = false
		case 0xc0, 0xd5, 0xd6: // these say that nothing was done
			m.Lost = true
		}
		return m
	}), 0, 6).Draw(r, "moods")
	return l
}

func word(on bool) node.PowerState {
	if on {
		return node.PowerOn
	}
	return node.PowerOff
}

func (l *life) note(format string, args ...any) {
	l.log = append(l.log, time.Now().UTC().Format("15:04:05.000 ")+fmt.Sprintf(format, args...))
}

// machine is its state now.
func (l *life) machine() node.PowerState {
	if !l.changes.IsZero() && !time.Now().Before(l.changes) {
		l.on, l.changes = !l.on, time.Time{}
		l.switched[word(l.on)]++
		l.note("the machine is %s", word(l.on))
	}
	return word(l.on)
}

// answer simulates the BMC's delay: it waits for a silent BMC as long as the driver does.
func (l *life) answer(ctx context.Context, most time.Duration) error {
	left := time.Until(l.away)
	if left <= 0 {
		return ctx.Err()
	}
	ctx, cancel := context.WithTimeoutCause(ctx, min(most, left), errors.New("no answer"))
	defer cancel()
	<-ctx.Done()
	if time.Now().Before(l.away) {
		return context.Cause(ctx)
	}
	return nil
}

func (l *life) PowerState(ctx context.Context, _ *node.Node) (node.PowerState, error) {
	err := l.answer(ctx, time.Minute)
	now := l.machine()
	if err == nil && time.Now().Before(l.mumbles) {
		err = errors.New("completion code 0xff")
	}
	if err != nil {
		return node.PowerUnknown, &bmc.Error{Command: "power status", Later: true, Err: err}
	}
	if time.Now().Before(l.stale) {
		now = l.before
	}
	return now, nil
}

func (l *life) SetPower(ctx context.Context, n *node.Node, a bmc.Action, _ bmc.Permit) error {
	if err := l.answer(ctx, 14*time.Second); err != nil {
		return &bmc.Error{Command: string(a), Later: true, Unknown: true, Err: err}
	}
	m := mood{}
	if len(l.moods) > 0 {
		m, l.moods = l.moods[0], l.moods[1:]
	}
	now := l.machine()
	wants := map[bmc.Action]node.PowerState{bmc.On: node.PowerOn, bmc.Off: node.PowerOff, bmc.SoftOff: node.PowerOff}[a]
	if a == bmc.SoftOff {
		m.Lag *= 40
	}
	l.note("%s for %q: %+v", a, n.Intent.Phase, m)
	l.before = now
	l.sent = append(l.sent, a)
	if !m.Lost && now != wants && l.changes.IsZero() {
		l.changes = time.Now().Add(m.Lag)
		l.machine()
	}
	if !m.Lost && now == wants && a != bmc.On && m.Code == 0 {
		m.Code = 0xd5 // off already
	}
	l.away = time.Now().Add(m.Away)
	l.mumbles = l.away.Add(m.Mumble)
	l.stale = l.mumbles.Add(m.Stale)
	failed := &bmc.Error{Command: string(a), Later: true, Err: fmt.Errorf("completion code %#x", m.Code)}
	switch m.Code {
	case 0:
		return nil
	case 1:
		time.Sleep(14 * time.Second)
		failed.Unknown = true
	case 2:
		time.Sleep(5 * time.Second)
		return nil
	case 0xc0:
		time.Sleep(time.Minute)
	case 0xc3, 0xce, 0xff:
		failed.Unknown = true
	}
	return failed
}

// live returns what went wrong, "" = nothing.
func (l *life) live(t *testing.T) string {
	n := &node.Node{
		UUID: "n", Driver: "ipmi", ProvisionState: node.Active, PowerState: l.recorded,
		Interfaces: map[string]string{"power": "ipmitool"}, Owner: node.Owner{Name: "c1", Incarnation: 1, Epoch: 1}, Rev: 1,
	}
	policy := config.Defaults(node.NewPolicy())
	policy.ForcePower = l.force
	facts := node.Facts{PowerTargets: []node.PowerState{l.target}, PowerSync: true}
	self := n.Owner
	var r *Runner
	var stop func()
	begin := func() {
		var ctx context.Context
		ctx, stop = context.WithCancel(t.Context())
		r = runner(ctx, &bmc.Driver{Power: l, Caps: bmc.Capabilities{Retry: time.Minute}}, nil)
		r.GiveWay = requestAfter(24 * time.Hour)
	}
	begin()
	defer func() { stop() }()
	step := func(m node.Msg) *node.Effect {
		d, err := rules.Step(node.Env{Now: time.Now(), Self: self, ID: fmt.Sprint("op", n.Rev), Policy: policy, Facts: facts}, n, m)
		if err != nil {
			t.Fatalf("%+v: %v", m, err)
		}
		if d.Node == nil {
			return nil
		}
		if was := n.LastError; d.Node.LastError != was || d.Node.PowerState != n.PowerState {
			l.note("%s: recorded is %q, last_error %q", m.MsgName(), d.Node.PowerState, d.Node.LastError)
		}
		c := *d.Node
		c.Rev++
		n = &c
		for _, x := range d.Notices {
			if x.Action == "power_set" && x.Status == node.Failure && l.told == "" {
				l.told = n.LastError
			}
		}
		if len(d.Effects) == 0 {
			return nil
		}
		r.Permits.Grant(n, permit.Now())
		return &d.Effects[0]
	}
	run := func(e *node.Effect) {
		for e != nil {
			dies := time.Duration(0)
			if len(l.restarts) > 0 {
				dies, l.restarts = l.restarts[0], l.restarts[1:]
				time.AfterFunc(dies, stop)
			}
			time.Sleep(e.Hold)
			done, finished := r.unprotected(n).Perform(*e)
			if finished && r.Waits.Err() == nil {
				done.Op, done.Phase, done.Count = e.Op, e.Phase, e.Count
				e = step(done)
				continue
			}
			l.note("a restart in phase %q", e.Phase)
			self.Incarnation++
			begin()
			e = step(node.Activated{})
		}
	}
	run(step(node.SetPower{Target: l.target}))
	l.restarts = nil
	for range 40 {
		time.Sleep(45 * time.Second)
		state, err := l.PowerState(t.Context(), n)
		m := node.SyncSample{Rev: n.Rev, State: state}
		if err != nil {
			m.Failed, m.Err = true, err.Error()
		}
		if n.Maintenance {
			if err == nil {
				run(step(node.RecoverySample{Rev: n.Rev, State: state}))
			}
			continue
		}
		run(step(m))
	}
	want, other := l.target.Final(), word(l.target.Final() == node.PowerOff)
	asked := map[node.PowerState]int{want: 1}
	if l.target.IsReboot() {
		asked[other] = 1
	}
	switch now := l.machine(); {
	case now != n.PowerState:
		return fmt.Sprintf("the machine is %s, recorded is %q", now, n.PowerState)
	case now != want && l.told == "":
		return fmt.Sprintf("%s was asked for, the machine is %s, and nobody was told", l.target, now)
	case l.switched[want] > asked[want] || l.switched[other] > asked[other]:
		return fmt.Sprintf("%s was asked for, and the machine was switched: %v", l.target, l.switched)
	}
	return ""
}
