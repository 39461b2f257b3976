// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestACleanUpAtTheBMCComesSoonOnlyAfterItsReturn(t *testing.T) {
	var k cleanUpClock
	k.timer = time.NewTimer(k.nextPause(true))
	assert.Equal(t, cleanUpMost, k.pause)

	k.awaitBMC()
	assert.Nil(t, k.timer)
	assert.Equal(t, cleanUpFirst, k.nextPause(true))
	assert.Equal(t, cleanUpMost, k.nextPause(true))
}
