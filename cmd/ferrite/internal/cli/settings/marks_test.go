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

func TestANewMemberAppliesNothingThatItsClusterHoldsBack(t *testing.T) {
	const all, some = uint8(datadir.AllMarks), uint8(datadir.AllFiles)

	for name, row := range map[string]struct {
		peers  []uint8
		args   []string
		enters bool
	}{
		"the first founder": {nil, nil, true},
		"nothing waits":     {[]uint8{all}, nil, true},
		"a peer holds back": {[]uint8{some, all}, nil, false},
		"confirmed":         {[]uint8{some, all}, []string{accept}, true},
	} {
		f := newSiteFolder(t, "[DEFAULT]\n")
		err := Enter(f.command(row.args...), f.start(row.args...), row.peers)
		assert.Equal(t, row.enters, err == nil, "%s: %v", name, err)
		assert.Equal(t, row.enters, datadir.Folder(f.dir).Marks() == datadir.AllMarks, name)
	}
}
