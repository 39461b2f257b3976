// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

func TestDrainThroughAnotherConductor(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		cs := three(t)
		for _, step := range []struct {
			member, state string
			status        int
			text          string
			draining      bool // c2, afterwards
		}{
			{"c2", "asleep", 400, "wanted one of", false},
			{"c9", "draining", 404, "not a running member", false},
			{"c2", "draining", 200, `"conductor":"c2"`, true},
			{"c2", "cordoned", 409, "c2 is draining", true},
			{"c1", "active", 200, `"conductor":"c1"`, true},
			{"c2", "active", 200, `"state":"active"`, false},
		} {
			var status int
			var text string
			testwait.Until(t, "the gossip has taken the change", func() bool {
				status, text = ask(t, cs[0], "PUT", "/v1/x/cluster/members/"+step.member, `{"state":"`+step.state+`"}`)
				return status != 503
			})
			assert.Equal(t, step.status, status, text)
			assert.Contains(t, text, step.text)
			assert.Equal(t, step.draining, cs[1].membership.Self().Draining)
			assert.False(t, cs[0].membership.Self().Draining)
		}
	})
}
