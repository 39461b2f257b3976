// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestClockSkewWarning(t *testing.T) {
	assert.Empty(t, skewed("c2", "c1", -4*time.Second))
	assert.Contains(t, skewed("c2", "c1", -time.Minute)[0], "c2 is 1m0s behind that of c1")
	assert.Contains(t, skewed("c2", "c1", 6*time.Second)[0], "c2 is 6s ahead of that of c1")
}
