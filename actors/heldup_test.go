// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"errors"
	"testing"
	"time"

	"ferrite/actors/internal/permit"
	"ferrite/node"
)

// A stalled conductor does not retry a request that another conductor may have answered meanwhile: a machine would be installed twice.
func TestRequestThatWasHeldUpIsNotMadeAnew(t *testing.T) { // S5
	for name, at := range map[string]permit.Stamp{
		"paused":    {Mono: time.Now().Add(-2 * longHeldUp), Boot: permit.Now().Boot - 2*longHeldUp},
		"suspended": {Mono: time.Now(), Boot: permit.Now().Boot - 2*longHeldUp}, // the monotonic clock stands still then
	} {
		q := &call{msg: node.SetProvision{Verb: "rebuild"}, reply: make(chan reply, 1)}
		(&nodeActor{uuid: "n"}).stepAgain(nil, &pending{c: q, stamp: at})
		var e *node.Error
		if r := <-q.reply; !errors.As(r.err, &e) || e.Kind != node.Unavailable {
			t.Errorf("%s: %v, %v, wanted a refusal", name, r.value, r.err)
		}
	}
}
