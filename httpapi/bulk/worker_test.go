// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/node/inventory"
)

func TestOnlyAPatchWaitsForABusyNode(t *testing.T) {
	causes := map[string]node.Error{"0": {Kind: node.Locked}, "1": {Kind: node.Conflict, InTransition: true}, "2": {Kind: node.Exists}}
	for verb, want := range map[string]int{inventory.JobPatch: 2, inventory.JobPower: 0} {
		withRig(t, func(t *testing.T, r *rig) {
			free := time.Now().Add(time.Minute)
			r.causes = causes
			r.send = func(id string, ticket node.Ticket) (int, string) {
				if time.Now().Before(free) {
					return http.StatusConflict, `The name "is locked by host" is taken.`
				}
				return r.accept(id, ticket)
			}
			r.create(3, inventory.JobSpec{Verb: verb, Concurrency: 3, MaxFailures: -1})
			r.runner("c1")
			j, results := r.finished()
			assert.Equal(t, want, j.Succeeded, verb)
			assert.Equal(t, http.StatusConflict, results[2].Status)
		})
	}
}

func TestANodeThatTheJobChangedIsNotLeftOut(t *testing.T) { // J1, J5
	withRig(t, func(t *testing.T, r *rig) {
		r.send = func(id string, ticket node.Ticket) (int, string) {
			r.accept(id, ticket) // the previous runner's copy arrives just before the check
			return http.StatusPreconditionFailed, "Left out"
		}
		r.create(1, inventory.JobSpec{Concurrency: 1, MaxFailures: -1})
		r.runner("c1")
		j, _ := r.finished()
		assert.Equal(t, 1, j.Succeeded)
		assert.Len(t, r.taken["0"], 1)
	})
}
