// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestASlowAnswerIsNoClockSkew(t *testing.T) {
	asked := time.Now()
	answered := asked.Add(time.Minute)
	assert.Zero(t, ahead(asked.Add(50*time.Second), asked, answered))
	assert.Zero(t, ahead(time.Time{}, asked, answered), "an old version sends no clock")
	assert.Equal(t, time.Hour, ahead(answered.Add(time.Hour), asked, answered))
	assert.Equal(t, -time.Hour, ahead(asked.Add(-time.Hour), asked, answered))
}
