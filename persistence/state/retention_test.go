// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestVeryLongRetentionKeepsNotifications(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	var q outboxQueue
	q.add([]EventKey{{at: seconds(now.Add(-time.Hour)), size: 1}})
	for age, expired := range map[time.Duration]bool{time.Minute: true, 87600 * time.Hour: false, 876000 * time.Hour: false, math.MaxInt64: false} {
		_, over := q.beyond(Bounds{OutboxMaxAge: age, OutboxMaxBytes: 100}, now, math.MaxUint64)
		assert.Equal(t, expired, over, age)
	}
}
