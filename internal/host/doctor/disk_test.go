// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAFolderThatHangsIsAFinding(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		found := inTime("/data", folderTime, func() []Finding { <-t.Context().Done(); return nil })
		require.Len(t, found, 1)
		assert.Equal(t, Fail, found[0].Status)
	})
}
