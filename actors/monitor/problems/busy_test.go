// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence"
)

// busyLog applies twice the busyRate for a time.
type busyLog struct {
	persistence.Store
	began time.Time
	lasts time.Duration
}

func (l busyLog) Applied() node.Rev {
	return l.Store.Applied() + node.Rev(2*busyRate*min(time.Since(l.began), l.lasts).Seconds())
}

func TestFirstChecksGiveWayToCommandsForAnInterval(t *testing.T) {
	for _, lasts := range []time.Duration{interval / 3, 3 * interval} {
		synctest.Test(t, func(t *testing.T) {
			s := newSite(t, 2)
			s.Store = busyLog{s.Store, time.Now(), lasts}
			s.hosts[s.ids[1]].loseSupply()
			checked := func(i int) bool {
				s.mu.Lock()
				defer s.mu.Unlock()
				return s.hosts[s.ids[i]].partReads > 0
			}
			s.takeOver()

			time.Sleep(min(lasts, interval))
			require.False(t, checked(0))
			require.True(t, checked(1), "its BMC reports trouble")

			time.Sleep(2 * time.Minute)
			require.True(t, checked(0))
		})
	}
}
