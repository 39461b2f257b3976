// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestVerdict(t *testing.T) { // S21
	for _, c := range []struct {
		name string
		is   situation
		want verdict
	}{
		{"nothing is lost", situation{owned: 15, takers: 2}, sound},
		{"all is lost", situation{lost: true, missed: 15, owned: 15, takers: 2, able: 2}, aside},
		{"one subnet", situation{lost: true, missed: 80, owned: 9000, takers: 2, able: 2}, aside},
		{"its only node", situation{lost: true, missed: 1, owned: 1, takers: 1, able: 1}, aside},
		{"two of many", situation{lost: true, missed: 2, owned: 15, takers: 2, able: 2}, minor},
		{"not proven twice", situation{lost: true, takers: 2, able: 2}, minor},
		{"all, as a peer has", situation{lost: true, missed: 9, owned: 9, takers: 2, able: 1, unable: 1}, aside},
		{"a part, as a peer has", situation{lost: true, missed: 4, owned: 9, takers: 2, able: 1, unable: 1}, noBetter},
		{"all, after a peer", situation{lost: true, missed: 9, owned: 9, takers: 1, able: 1, otherAside: true}, aside},
		{"a part, after a peer", situation{lost: true, missed: 4, owned: 9, takers: 1, able: 1, otherAside: true}, otherAside},
		{"the witness takes no nodes", situation{lost: true, missed: 9, owned: 9, takers: 1}, noBetter},
		{"the last of its group", situation{lost: true, missed: 9, owned: 9}, needed},
		{"its own drivers", situation{lost: true, missed: 9, owned: 9, takers: 2, able: 2, needed: true}, needed},
		{"uncordoned", situation{lost: true, missed: 9, owned: 9, takers: 2, able: 2, overruled: true}, overruled},
		{"just forced back", situation{lost: true, missed: 9, owned: 9, takers: 2, able: 2, resting: true}, resting},
		{"an operator's drain", situation{drained: true, steady: true}, drained},
		{"aside, and peers are mute", situation{aside: true, lost: true, takers: 2}, aside},
		{"aside, and peers lose it too", situation{aside: true, lost: true, takers: 2, unable: 2}, noBetter},
		{"aside, and peers are gone", situation{aside: true, lost: true}, needed},
		{"back for a moment", situation{aside: true, takers: 2}, aside},
		{"back for a moment, and alone", situation{aside: true}, needed},
		{"back for good", situation{aside: true, takers: 2, steady: true}, sound},
	} {
		assert.Equal(t, c.want, judge(c.is), c.name)
	}
}

func TestTheHoldOffGrowsToAnHourAndIsForgotten(t *testing.T) {
	assert.Equal(t, 4*time.Minute, nextHoldOff(time.Minute, time.Hour))
	assert.Equal(t, time.Hour, nextHoldOff(16*time.Minute, time.Hour))
	assert.Equal(t, time.Minute, nextHoldOff(time.Hour, 25*time.Hour))
}
