// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"errors"
	"testing"

	"ferrite/cluster"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// If a group's conductors are alive but none takes nodes, the refusal is temporary: it gives the reason and asks for a retry.
func TestAGroupWhoseConductorsTakeNothing(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := &Placement{self: "c1", drivers: skills}
		p.view.Store(cluster.NewView(1, []cluster.Member{{Name: "c1"}, {Name: "c2", Group: "rack7", Cordoned: true}, {Name: "c3", Group: "rack7", Cut: true}, {Name: "c4", Group: "rack7", Joining: true}}))
		n := &node.Node{UUID: "a", ConductorGroup: "rack7"}
		s := memory.New(memory.Options{})
		defer s.Close()
		if _, err := s.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: persistence.Key{Kind: persistence.KindNode, ID: "a"}}}, Put: []persistence.Put{{Key: persistence.Key{Kind: persistence.KindNode, ID: "a"}, Value: n}}}); err != nil {
			t.Fatal(err)
		}
		h := &Hop{Place: p, Store: s}
		refusal := p.Unserved("SetPower", n)
		if to := p.Owner(n); to != "" || refusal != nil {
			t.Errorf("owner %q, %v", to, refusal)
		}
		_, err := h.Do(t.Context(), "a", node.Meta{}, node.SetPower{Target: node.PowerOn})
		var e *node.Error
		if !errors.As(err, &e) || e.Kind != node.Unavailable || e.Text != `no conductor of conductor_group "rack7" takes nodes now: c2 (cordoned), c3 (cut) and c4 (starting): nothing was done, try again` {
			t.Errorf("%v", err)
		}
	})
}
