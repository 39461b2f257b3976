// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/persistence/datadir"
)

const (
	someLog = "wal/1.wal"
	accept  = "--accept-ironic-options"
)

func (f siteFolder) confirmed(args ...string) error {
	return CheckConfirmed(f.command(args...), f.start(args...))
}

func TestAnOldFolderNeedsOneConfirmation(t *testing.T) {
	for marks := range datadir.AllMarks { // all but the full set
		f := newSiteFolder(t, "[DEFAULT]\n", someLog)
		require.NoError(t, datadir.Folder(f.dir).Mark(marks))
		require.NoError(t, MarkNewFolder(f.command(), f.start()))
		require.ErrorContains(t, f.confirmed(), accept, marks)
		require.NoError(t, f.confirmed(accept), marks)

		require.NoError(t, MarkFolder(f.start(accept)))
		require.NoError(t, f.confirmed(), marks)
	}
}

func TestALineFromAnEarlierUpgradeConfirmsNothing(t *testing.T) {
	f := newSiteFolder(t, "[DEFAULT]\naccept_ironic_options = true", someLog)
	require.NoError(t, f.confirmed())

	require.NoError(t, datadir.Folder(f.dir).Mark(datadir.AllFiles|datadir.AllOptions))
	require.ErrorContains(t, f.confirmed(), "does not count")

	t.Setenv("FERRITE_ACCEPT_IRONIC_OPTIONS", "true")
	require.NoError(t, f.confirmed())
}

func TestAnInterruptedFirstStartLeavesANewFolder(t *testing.T) {
	f := newSiteFolder(t, "[DEFAULT]\n")
	require.NoError(t, f.confirmed())
	require.NoError(t, MarkNewFolder(f.command(), f.start()))

	f.write(someLog, "")
	require.NoError(t, f.confirmed())
}

func TestANewMemberGetsAllMarks(t *testing.T) {
	f := newSiteFolder(t, "[DEFAULT]\n")
	require.NoError(t, Enter(f.start()))
	assert.Equal(t, datadir.AllMarks, datadir.Folder(f.dir).Marks())
}
