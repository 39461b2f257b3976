// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestARuleKeepsADriveThatItCannotEdit(t *testing.T) {
	ref := node.Large{ID: "id", Key: "hush"}
	d := newDraft(map[string]any{"configdrive": ref})
	require.NoError(t, d.edit([]string{"a"}, set("b")))
	require.ErrorContains(t, d.edit([]string{"configdrive", "user_data"}, change{remove: true}), "replace it as a whole")
	assert.Equal(t, map[string]any{"configdrive": ref, "a": "b"}, d.value)
}
