// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package turns

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheQueueAdmitsOneCallForEachDevice(t *testing.T) {
	for _, c := range []struct{ devices, width, want int }{{2, 7, 2}, {100, 7, 7}, {100, 0, 100}} {
		synctest.Test(t, func(t *testing.T) {
			var inside atomic.Int64
			var q Queue
			q.SetWidth(c.width)
			ctx, cancel := context.WithCancel(t.Context())
			for i := range 100 {
				go func() {
					if turn, err := q.Enter(ctx, fmt.Sprint(i%c.devices)); err == nil {
						inside.Add(1)
						<-ctx.Done()
						turn.Leave()
					}
				}()
			}
			synctest.Wait()
			assert.EqualValues(t, c.want, inside.Load())

			cancel()
			synctest.Wait()
			assert.Empty(t, q.busy)
			assert.Zero(t, q.Waiting()+q.inside)
		})
	}
}

func TestOlderRebootsGoFirstAndStarveNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q Queue
		first, err := q.Enter(t.Context(), "pdu")
		require.NoError(t, err)
		var served []Rank
		for _, rank := range []Rank{"5", "4", "3", "2", "1", ""} {
			go func() {
				turn, _ := q.Enter(context.WithValue(t.Context(), rankKey{}, rank), "pdu")
				served = append(served, rank)
				turn.Leave()
			}()
			synctest.Wait()
		}

		first.Leave()
		synctest.Wait()
		assert.Equal(t, []Rank{"1", "2", "3", "", "4", "5"}, served)
	})
}
