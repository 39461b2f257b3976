// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestAStalledRotationIsReported(t *testing.T) {
	assert.Regexp(t, "ok.*under way", fmt.Sprint(rotationFinding(time.Minute, "")))
	assert.Regexp(t, "warn.*c2 does not answer", fmt.Sprint(rotationFinding(time.Second, "c2 does not answer")))
	assert.Regexp(t, "warn.*not ended after 1h", fmt.Sprint(rotationFinding(time.Hour, "")))
}
