// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules_test

import (
	"testing"
	"time"

	"ferrite/internal/config"
	"ferrite/node"
	"ferrite/node/rules"
)

// A successful command that needed a login clears the refusal. A failed command, or one that needs no BMC, does not.
func TestASuccessEndsARefusal(t *testing.T) {
	self := node.Owner{Name: "c1", Incarnation: 1}
	env := node.Env{Self: self, ID: "other", Policy: config.Defaults(rules.RealPolicy())}
	for _, c := range []struct {
		verb string
		done node.Done
		ends bool
	}{
		{node.VerbPower, node.Done{State: node.PowerOn, Already: true}, true},
		{node.VerbPower, node.Done{ReadErr: "refused"}, false},
		{node.VerbPower, node.Done{Err: "refused"}, false},
		{node.VerbBoot, node.Done{}, true},
		{node.VerbIdentify, node.Done{}, true},
		{node.VerbConsole, node.Done{}, false},
		{node.VerbClean, node.Done{}, false},
	} {
		n := &node.Node{
			UUID: "n1", Driver: "ipmi", ProvisionState: node.Cleaning, TargetProvisionState: node.Manageable, Refused: &node.Refusal{At: time.Now(), Times: 2},
			Intent: &node.Intent{ID: "op", Verb: c.verb, Phase: "it", Target: node.PowerOn, Owner: self}, Owner: self,
		}
		c.done.Op, c.done.Phase = "op", "it"
		d, err := rules.Step(env, n, c.done)
		if err != nil || d.Node == nil {
			t.Fatalf("%s: %v, %+v", c.verb, err, d)
		}
		if ended := d.Node.Refused == nil; ended != c.ends {
			t.Errorf("%s that came out as %+v: the refusal has ended: %v, wanted %v", c.verb, c.done, ended, c.ends)
		}
	}
}

func TestWhoAsked(t *testing.T) {
	for _, c := range []struct {
		i    *node.Intent
		want bool
	}{
		{nil, false}, {&node.Intent{}, false}, {&node.Intent{Request: "req-1"}, true}, {&node.Intent{Request: "req-1", Sync: true}, false},
	} {
		if got := c.i.Asked(); got != c.want {
			t.Errorf("%+v was asked for: %v, wanted %v", c.i, got, c.want)
		}
	}
}
