// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"bufio"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOnlyALongWaitIsExplained(t *testing.T) {
	r, w := io.Pipe()
	SayWaiting(w, time.Hour, "power off")()
	stop := SayWaiting(w, 0, "power on")
	line, err := bufio.NewReader(r).ReadString('\n')
	require.NoError(t, err)
	stop()
	assert.Contains(t, line, "waiting for power on")
}
