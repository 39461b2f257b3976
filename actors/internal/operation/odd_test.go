// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/actors/internal/permit"
	"ferrite/bmc"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

func TestTheWaitGoesOnWhileAMachinePowersOn(t *testing.T) {
	for name, c := range map[string]struct {
		lasts, ends time.Duration
		then, want  node.PowerState
	}{
		"it starts":       {80 * time.Second, 80 * time.Second, node.PowerOn, node.PowerOn},
		"it falls back":   {80 * time.Second, 80 * time.Second, node.PowerOff, node.PowerOff},
		"it never begins": {0, time.Minute, node.PowerOff, node.PowerOff},
		"it never ends":   {time.Hour, 5 * time.Minute, node.PowerOn, node.PoweringOn},
	} {
		bubble.Test(t, func(t *testing.T) {
			m := &slow{began: time.Now(), at: func(_ context.Context, since time.Duration) (node.PowerState, error) {
				if since < c.lasts {
					return node.PoweringOn, nil
				}
				return c.then, nil
			}}
			e := node.Effect{Want: node.PowerOn, Timeout: time.Minute, Startup: 5 * time.Minute}
			r := runner(t.Context(), nil, nil)
			r.GiveWay = requestAfter(time.Hour)
			done, _ := r.unprotected(&node.Node{}).await(&bmc.Driver{Power: m}, e, nil)

			assert.Equal(t, c.want, done.State, name)
			assert.Equal(t, c.want == node.PowerOn, done.Err == "", name)
			assert.Equal(t, c.ends, time.Since(m.began), name)
		})
	}
}

// requestAfter is a Runner.GiveWay whose request comes after a while.
func requestAfter(d time.Duration) func(*node.Node, context.CancelFunc) func() {
	return func(_ *node.Node, cancel context.CancelFunc) func() {
		timer := time.AfterFunc(d, cancel)
		return func() { timer.Stop() }
	}
}

func TestARequestEndsOnlyTheExtraWaitForAStartup(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		m := &slow{began: time.Now(), at: func(context.Context, time.Duration) (node.PowerState, error) { return node.PoweringOn, nil }}
		r := runner(t.Context(), nil, nil)
		r.GiveWay = requestAfter(7 * time.Second)
		e := node.Effect{Want: node.PowerOn, Timeout: time.Minute, Startup: 5 * time.Minute}
		done, finished := r.unprotected(&node.Node{}).await(&bmc.Driver{Power: m}, e, nil)

		assert.True(t, finished)
		assert.Equal(t, node.PoweringOn, done.State)
		assert.Equal(t, 67*time.Second, time.Since(m.began))
	})
}

// unreadable is a BMC whose readings fail, and which counts its commands.
type unreadable struct {
	reading, answer error
	sent            int
}

func (u *unreadable) PowerState(context.Context, *node.Node) (node.PowerState, error) {
	return node.PowerUnknown, &bmc.Error{Later: true, Err: u.reading}
}

func (u *unreadable) SetPower(context.Context, *node.Node, bmc.Action, bmc.Permit) error {
	u.sent++
	return u.answer
}

func (u *unreadable) drive(t *testing.T, n *node.Node) (done node.Done) {
	bubble.Test(t, func(t *testing.T) {
		r := runner(t.Context(), &bmc.Driver{Power: u, Caps: bmc.Capabilities{Retry: time.Minute}}, nil)
		r.Permits.Grant(n, permit.Now())
		target := n.Intent.Target
		done, _ = r.unprotected(n).drivePower(node.Effect{Act: target, Want: target, Read: true, Timeout: time.Minute})
	})
	return done
}

func TestOnlyARequestSwitchesAMachineWithoutAState(t *testing.T) {
	off := node.Intent{Verb: node.VerbPower, Target: node.PowerOff}
	on := node.Intent{Verb: node.VerbPower, Target: node.PowerOn}
	for name, c := range map[string]struct {
		intent   node.Intent
		reading  error
		restored bool
		sent     int
	}{
		"off":                {off, bmc.ErrNoPowerState, false, 1},
		"on":                 {on, bmc.ErrNoPowerState, false, 1},
		"on after a restore": {on, bmc.ErrNoPowerState, true, 0},
		"a silent BMC":       {off, ErrSilent, false, 0},
		"the power sync":     {node.Intent{Verb: node.VerbPower, Target: node.PowerOff, Sync: true}, bmc.ErrNoPowerState, false, 0},
		"a flow":             {node.Intent{Verb: node.VerbDeploy, Target: node.PowerOff}, bmc.ErrNoPowerState, false, 0},
	} {
		n := &node.Node{UUID: "n", Intent: &c.intent}
		n.Unread = c.restored
		u := &unreadable{reading: c.reading}
		done := u.drive(t, n)

		assert.Equal(t, c.sent, u.sent, name)
		assert.NotEmpty(t, done.Err+done.ReadErr, "%s: no reading has shown a success", name)
	}
}

func TestTheRulesHearOfAnotherWay(t *testing.T) {
	u := &unreadable{reading: bmc.ErrNoPowerState, answer: &bmc.Error{Later: true, Err: bmc.ErrOtherWay}}
	done := u.drive(t, &node.Node{UUID: "n", Intent: &node.Intent{Verb: node.VerbPower, Target: node.PowerOff}})
	assert.True(t, done.OtherWay)
	assert.Equal(t, 1, u.sent)
}

// staysOff is a BMC that refuses every command for good.
type staysOff struct{}

func (staysOff) PowerState(context.Context, *node.Node) (node.PowerState, error) {
	return node.PowerOff, nil
}

func (staysOff) SetPower(context.Context, *node.Node, bmc.Action, bmc.Permit) error {
	return &bmc.Error{Err: assert.AnError}
}

func TestARefusedStartOfARebootHasAKnownOutcome(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := &node.Node{UUID: "n", Intent: &node.Intent{Verb: node.VerbPower, Target: node.Rebooting}}
		r := runner(t.Context(), &bmc.Driver{Power: staysOff{}, Caps: bmc.Capabilities{Retry: time.Minute}}, nil)
		r.Permits.Grant(n, permit.Now())
		done, _ := r.unprotected(n).drivePower(node.Effect{Act: node.PowerOn, Want: node.PowerOn, Timeout: time.Minute})

		assert.NotEmpty(t, done.Err)
		assert.Equal(t, node.PowerOff, done.State)
	})
}

// shuttingDown shows each of its states for ten seconds, and then stays in the last. Like the Redfish driver, it takes
// no shutdown during another one.
type shuttingDown struct {
	began  time.Time
	states []node.PowerState
	sent   int
}

func (m *shuttingDown) PowerState(context.Context, *node.Node) (node.PowerState, error) {
	return m.states[min(int(time.Since(m.began).Seconds())/10, len(m.states)-1)], nil
}

func (m *shuttingDown) SetPower(ctx context.Context, n *node.Node, _ bmc.Action, _ bmc.Permit) error {
	if state, _ := m.PowerState(ctx, n); state == node.PowerOn {
		m.sent++
		m.states = []node.PowerState{node.PowerOff}
	}
	return nil
}

func TestAShutdownThatIsUnderWayMayBeAReboot(t *testing.T) {
	const down, off, up, on = node.PoweringOff, node.PowerOff, node.PoweringOn, node.PowerOn
	for name, c := range map[string]struct {
		states []node.PowerState
		sent   int
		want   node.PowerState
	}{
		"a shutdown":                {[]node.PowerState{down, off}, 0, off},
		"a reboot":                  {[]node.PowerState{down, off, on}, 1, off},
		"a reboot that is not off":  {[]node.PowerState{down, up, on}, 1, off},
		"a shutdown without an end": {[]node.PowerState{down}, 0, down},
	} {
		bubble.Test(t, func(t *testing.T) {
			m := &shuttingDown{began: time.Now(), states: c.states}
			n := &node.Node{UUID: "n", Intent: &node.Intent{Verb: node.VerbPower, Target: node.SoftPowerOff}}
			r := runner(t.Context(), &bmc.Driver{Power: m, Caps: bmc.Capabilities{Retry: time.Minute}}, nil)
			r.Permits.Grant(n, permit.Now())
			e := node.Effect{Act: node.SoftPowerOff, Want: off, Read: true, Timeout: time.Minute}
			done, _ := r.unprotected(n).drivePower(e)

			assert.Equal(t, c.sent, m.sent, name)
			assert.Equal(t, c.want, done.State, name)
			assert.Equal(t, c.want == off, done.Err == "", name)
			assert.False(t, done.Already, name)
			assert.LessOrEqual(t, time.Since(m.began), time.Minute, name)
		})
	}
}
