// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package quirks

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEveryRowHasASource(t *testing.T) {
	for _, r := range table {
		assert.NotEmpty(t, r.source, r.quirk)
	}
	for _, a := range modeAttributes {
		assert.NotEmpty(t, a.source, a.name)
	}
	for _, n := range otherNames {
		assert.NotEmpty(t, n.source, n.other)
	}
}
