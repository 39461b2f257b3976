// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"maps"
	"testing"

	"ferrite/cluster"
	"ferrite/persistence/fact"
	"ferrite/persistence/memory"
)

// A member that is dead is shown so at once.
func TestTheListOfConductorsTellsOfNow(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		s := memory.New(memory.Options{})
		defer s.Close()
		for _, name := range []string{"c1", "c2"} {
			if err := register(t.Context(), s, member{Hostname: name}); err != nil {
				t.Fatal(err)
			}
		}
		both := cluster.NewView(1, []cluster.Member{{Name: "c1", Incarnation: 1}, {Name: "c2", Incarnation: 2}})
		for want, known := range map[bool]*cluster.View{true: both, false: cluster.NewView(2, both.Members[1:])} {
			alive := map[string]bool{}
			for _, x := range (&members{all: &fact.Many[member]{Store: s, Row: fact.Conductors}, alive: func() *cluster.View { return known }}).Conductors() {
				alive[x.Hostname] = x.Alive
			}
			if !maps.Equal(alive, map[string]bool{"c1": want, "c2": true}) {
				t.Errorf("alive are %v, wanted c1 %v and c2 true", alive, want)
			}
		}
	})
}
