// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestOtherChangesDoNotProlongAnError(t *testing.T) { // P13
	r := installed(t, node.Active)
	r.env.Policy.History = true
	r.env.Now = r.env.Now.Truncate(time.Second)
	r.n.UpdatedAt = r.env.Now
	r.n.SetError(node.NoNote, "A request has failed.")

	minutes := 0
	for ; minutes < 10 && r.n.LastError != ""; minutes++ {
		r.env.Now = r.env.Now.Add(time.Minute)
		want := r.n.Clone()
		want.Description += "x"
		r.send(node.UpdateNode{Base: r.n.Outer, Want: want, Changed: []string{"description"}})

		from, needed := NeedsMatch(&r.env.Policy, r.n, "")
		require.True(t, needed)
		r.send(r.foundOn())
		require.Equal(t, from.After(r.env.Now), r.n.LastError != "")
	}
	require.Equal(t, 2, minutes)
}

func TestTheSameFailureAgainHasALifeOfItsOwn(t *testing.T) { // P13
	r := installed(t, node.Active)
	r.env.Policy.History = true
	for range 3 {
		r.send(node.SetPower{Target: node.PowerOff})
		failed := r.effects[len(r.effects)-1].Done()
		failed.Err = "refused"
		r.send(failed)

		r.env.Now = r.env.Now.Add(errorLife - time.Second)
		r.send(r.foundOn())
		r.send(r.foundOn())
		require.Contains(t, r.n.LastError, "refused")
	}
}
