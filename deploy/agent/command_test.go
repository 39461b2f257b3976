// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLongReasonKeepsItsEnd(t *testing.T) {
	got := clipMiddle("podman failed: " + strings.Repeat("é", longest) + "no space left")
	require.Regexp(t, `^podman failed: é+\.\.\. é+no space left$`, got)
	require.Less(t, len(got), longest)
}
