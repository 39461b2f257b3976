// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package founding

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTheHintAsksOnlyForWhatIsMissing(t *testing.T) {
	assert.Contains(t, waitingHint(1), "--bootstrap-expect")
	assert.NotContains(t, waitingHint(3), "--bootstrap-expect")
}
