// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/bmc"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

// door is a BMC that knows one password.
type door struct {
	*machine
	password string
	dead     bool
	lossy    bool          // it answers a ping, and no login of the old password
	takes    time.Duration // for each login
	loses    int           // this many trials of the new password get no answer
	full     error         // it is alive, but accepts no login
	whom     string        // of this password
	tried    []string
}

func (d *door) PowerState(ctx context.Context, n *node.Node) (node.PowerState, error) {
	var out error
	var takes time.Duration
	d.set(func() {
		p, _ := n.DriverInfo["ipmi_password"].(string)
		d.tried, takes = append(d.tried, p), d.takes
		switch {
		case p == "new" && d.loses > 0:
			d.loses--
			fallthrough
		case d.dead, d.lossy && p == "old":
			out = &bmc.Error{Command: "power status", Err: errors.New("no answer")}
		case d.full != nil && p == d.whom:
			out = d.full
		case p != d.password:
			out = &bmc.Error{Command: "power status", Auth: true, Err: bmc.ErrLogin}
		}
	})
	if takes > 0 && !ctxtime.Sleep(ctx, takes) {
		out = &bmc.Error{Command: "power status", Err: ctx.Err()}
	}
	return node.PowerOff, out
}

func (d *door) LogIn(ctx context.Context, n *node.Node) error {
	_, err := d.PowerState(ctx, n)
	return err
}

func (*door) SetPassword(context.Context, *node.Node, string, bmc.Permit) error {
	return errors.ErrUnsupported
}

func (d *door) ping(context.Context, *node.Node) (err error) {
	d.set(func() {
		if d.dead {
			err = errors.New("no answer")
		}
	})
	return err
}

func TestANewLoginIsTriedBeforeTheOldOneIsDropped(t *testing.T) { // L3
	for _, row := range []struct {
		name        string
		knows       string // by the BMC
		dead, lossy bool
		loses       int
		takes       time.Duration
		maintenance bool
		full        error
		whom        string    // takes no login of this password, "" = the new one
		wrong       node.Kind // expected kind of refusal, "" = none
		tried       string    // passwords that the BMC saw
	}{
		{name: "changed at the BMC before", knows: "new", tried: "new"},
		{name: "not yet changed at the BMC", knows: "old", wrong: node.Invalid, tried: "new old"},
		{name: "neither is known", knows: "other", tried: "new old"},
		{name: "no answer", knows: "old", dead: true, tried: "new old"},
		{name: "packets of both are lost", knows: "old", lossy: true, loses: 1, wrong: node.Conflict, tried: "new old"},
		{name: "refused, and packets of the old one are lost", knows: "old", lossy: true, wrong: node.Conflict, tried: "new old"},
		{name: "slow with both", knows: "old", takes: 12 * time.Second, wrong: node.Invalid, tried: "new old new"},
		{name: "slow to refuse", knows: "old", loses: 1, wrong: node.Invalid, tried: "new old new"},
		{name: "answers only the old one", knows: "old", loses: 2, maintenance: true, wrong: node.Conflict, tried: "new old new"},
		{name: "slow, and changed before", knows: "new", loses: 1, tried: "new old"},
		{name: "no session slot", knows: "new", full: &bmc.Error{Err: fmt.Errorf("%w: %w", context.DeadlineExceeded, bmc.ErrNoSlot)}, wrong: node.Conflict, tried: "new"},
		{name: "no session slot for the old one", knows: "old", full: &bmc.Error{Err: fmt.Errorf("%w: %w", context.DeadlineExceeded, bmc.ErrNoSlot)}, whom: "old", wrong: node.Conflict, tried: "new old"},
		{name: "busy", knows: "new", full: &bmc.Error{Err: fmt.Errorf("%w: %w", context.DeadlineExceeded, bmc.ErrBusy)}, wrong: node.Conflict, tried: "new"},
		{name: "left alone", knows: "new", full: &bmc.Error{Unasked: true, Err: errors.New("our own code failed")}, wrong: node.Conflict, tried: "new"},
		{name: "in maintenance", knows: "old", maintenance: true, wrong: node.Invalid, tried: "new old"},
		{name: "repaired in maintenance", knows: "new", maintenance: true, tried: "new"},
		{name: "a new board in maintenance", knows: "other", maintenance: true, tried: "new old"},
		{name: "unplugged in maintenance", knows: "old", maintenance: true, dead: true, tried: "new old"},
		{name: "busy in maintenance", knows: "new", maintenance: true, full: &bmc.Error{Err: bmc.ErrBusy}, tried: "new old"},
		{name: "busy only for the new one in maintenance", knows: "old", maintenance: true, full: &bmc.Error{Err: bmc.ErrBusy}, wrong: node.Conflict, tried: "new old"},
		{name: "no slot for the old one in maintenance", knows: "old", maintenance: true, full: &bmc.Error{Err: bmc.ErrNoSlot}, whom: "old", tried: "new old"},
	} {
		t.Run(row.name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				d := &door{password: "old"}
				w := newWorld(t, func(c *Config) {
					drv := c.Drivers["ipmitool"]
					drv.NewLogin = func(n, changed *node.Node) bool {
						return n.DriverInfo["ipmi_password"] != changed.DriverInfo["ipmi_password"]
					}
					drv.Power, drv.Password = d, d
					drv.Ping = d.ping
				})
				d.machine = w.m
				id := w.create(func(n *node.Node) { n.DriverInfo["ipmi_password"] = "old" })
				w.must(id, node.SetProvision{Verb: "manage"})
				w.wait(id, "manageable", func(n *node.Node) bool { return n.ProvisionState == node.Manageable && idle(n) })
				if row.maintenance {
					w.must(id, node.SetMaintenance{On: true})
				}
				d.set(func() {
					d.password, d.dead, d.full, d.whom, d.tried = row.knows, row.dead, row.full, cmp.Or(row.whom, "new"), nil
					d.loses, d.takes, d.lossy = row.loses, row.takes, row.lossy
				})
				n, _ := w.store.Node(id)
				want := n.Clone()
				want.DriverInfo = map[string]any{"ipmi_address": "127.0.0.9", "ipmi_password": "new"}
				_, err := w.do(id, node.UpdateNode{Base: n.Outer, Want: want, Changed: []string{"driver_info"}})
				var e *node.Error
				if errors.As(err, &e) && e.Kind != row.wrong || (err != nil) != (row.wrong != "") {
					t.Errorf("answered %v", err)
				}
				var tried string
				d.set(func() { tried = strings.Join(d.tried, " ") })
				if tried != row.tried {
					t.Errorf("the BMC saw %q, wanted %q", tried, row.tried)
				}
				n, _ = w.store.Node(id)
				if got := n.DriverInfo["ipmi_password"]; (got == "old") != (row.wrong != "") {
					t.Errorf("stored password %v", got)
				}
				var ev string
				until(t, "its events", func() bool { // those of a refusal are written after the response
					ev = strings.Join(w.events(id), " ")
					return strings.Contains(ev, "node.update.end") || strings.Contains(ev, "node.update.error")
				})
				if (row.wrong != "") != strings.Contains(ev, "node.update.error") || strings.Count(ev, "node.update.start") != 1 {
					t.Errorf("events %s", ev)
				}
			})
		})
	}
}

func TestTrialsAddToTheAccountsCount(t *testing.T) { // S28
	bubble.Test(t, func(t *testing.T) {
		d := &door{password: "old"}
		w := newWorld(t, func(c *Config) {
			drv := c.Drivers["ipmitool"]
			drv.NewLogin = func(_, _ *node.Node) bool { return true }
			drv.Power, drv.Password = d, d
		})
		d.machine = w.m
		id := w.create(func(n *node.Node) { n.DriverInfo["ipmi_password"] = "old" })
		w.must(id, node.SetProvision{Verb: "manage"})
		w.wait(id, "manageable", func(n *node.Node) bool { return n.ProvisionState == node.Manageable && idle(n) })
		patch := func(password string, wanted node.Kind, tried string, count int) {
			t.Helper()
			d.set(func() { d.tried = nil })
			n, _ := w.store.Node(id)
			want := n.Clone()
			want.DriverInfo = node.With(n.DriverInfo, "ipmi_password", password)
			_, err := w.do(id, node.UpdateNode{Base: n.Outer, Want: want, Changed: []string{"driver_info"}})

			if e, refused := errors.AsType[*node.Error](err); refused && e.Kind != wanted || !refused && wanted != "" {
				t.Fatalf("%s was answered with %v, wanted %q", password, err, wanted)
			}
			time.Sleep(time.Second)
			d.set(func() { assert.Equal(t, tried, strings.Join(d.tried, " ")) })
			n, _ = w.store.Node(id)
			assert.Equal(t, count, cmp.Or(n.Refused, &node.Refusal{}).Times, password)
		}

		for range 3 { // the old login resets the BMC's count
			patch("typo", node.Invalid, "typo old", 0)
		}
		d.set(func() { d.lossy = true })
		patch("typo", node.Conflict, "typo old", 1)
		patch("typo", node.Conflict, "typo", 2)

		d.set(func() { d.lossy, d.password = false, "changed" })
		patch("changed", "", "changed", 0) // a changed login always gets its try
		d.set(func() { d.password = "third" })
		patch("typo", "", "typo changed", 2)
	})
}
