// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"testing"

	"ferrite/cluster"
)

func TestByHowManyTheRatesAreDivided(t *testing.T) {
	for what, row := range map[string]struct {
		self   cluster.Member
		others []cluster.Member
		want   int
	}{
		"alone":         {want: 1},
		"three":         {others: []cluster.Member{{Name: "c2"}, {Name: "c3"}}, want: 3},
		"another group": {others: []cluster.Member{{Name: "c2", Group: "rack7"}, {Name: "c3"}}, want: 2},
		"of a group":    {self: cluster.Member{Group: "rack7"}, others: []cluster.Member{{Name: "c2", Group: "rack7"}, {Name: "c3"}}, want: 2},
		"one lacks the driver": {
			self: cluster.Member{Drivers: withTypes("ipmi")}, want: 2,
			others: []cluster.Member{{Name: "c2", Drivers: withTypes("redfish")}, {Name: "c3", Drivers: withTypes("ipmi", "redfish")}},
		},
		"one drains":                {others: []cluster.Member{{Name: "c2", Draining: true}, {Name: "c3"}}, want: 2},
		"it drains":                 {self: cluster.Member{Draining: true}, others: []cluster.Member{{Name: "c2"}, {Name: "c3"}}, want: 3},
		"one starts":                {others: []cluster.Member{{Name: "c2", Joining: true}}, want: 1},
		"it starts":                 {self: cluster.Member{Joining: true}, others: []cluster.Member{{Name: "c2"}}, want: 2},
		"a cordoned one has nodes":  {others: []cluster.Member{{Name: "c2", Cordoned: true}}, want: 2},
		"one that is cut off reads": {others: []cluster.Member{{Name: "c2", Cut: true}}, want: 2},
	} {
		row.self.Name = "c1"
		if got := Sharers(cluster.NewView(1, append(row.others, row.self)).ByDriver(nil), "c1", []string{"ipmi"}); got != row.want {
			t.Errorf("%s: by %d, wanted %d", what, got, row.want)
		}
	}
}
