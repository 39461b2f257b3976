// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAWordIsMaskedOnlyWhereItIsQuoted(t *testing.T) {
	r := New()
	r.Add("conduct")

	for text, want := range map[string]string{
		`the conductor's disk isn't full`:     `the conductor's disk isn't full`,
		`log_level is "my conduct"`:           `log_level is "******"`,
		`unknown anchor 'conduct' referenced`: `unknown anchor '******' referenced`,
		`u:conduct@host does not answer`:      `u:******@host does not answer`,
	} {
		assert.Equal(t, want, r.OwnText(text))
	}
}
