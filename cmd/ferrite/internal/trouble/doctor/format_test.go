// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/host/doctor"
	"ferrite/persistence/datadir"
)

func TestDoctorReportsANewerFolderAndWritesNothingThere(t *testing.T) { // L1
	dir := t.TempDir()
	text := fmt.Appendf(nil, `{"format":%d}`, datadir.NewestFormat+1)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "FORMAT"), fmt.Appendf(nil, "%s\n%s", text, datadir.SumText(text)), 0o600))
	changed := time.Unix(1e9, 0)
	require.NoError(t, os.Chtimes(dir, changed, changed))
	c := New(&cmdutil.Env{})
	require.NoError(t, c.ParseFlags([]string{"--config=", "--data-dir", dir, "--api-listen", "127.0.0.1:0", "--nats-listen", "127.0.0.1:0"}))
	e := &examination{ctx: t.Context(), probe: true}
	e.configuration(c)

	e.machine()

	assert.True(t, slices.ContainsFunc(e.findings, func(f doctor.Finding) bool { return f.Check == "format" && f.Status == doctor.Fail }), e.findings)
	info, err := os.Stat(dir)
	require.NoError(t, err)
	assert.Equal(t, changed, info.ModTime())
}

func TestDoctorReportsARepairThatHasNotEnded(t *testing.T) { // L9
	dir := t.TempDir()
	require.NoError(t, datadir.Folder(dir).NoteRepair(datadir.Repair{From: datadir.OwnLog, Found: "a table is damaged"}))
	c := New(&cmdutil.Env{})
	require.NoError(t, c.ParseFlags([]string{"--config=", "--data-dir", dir, "--api-listen", "127.0.0.1:0", "--nats-listen", "127.0.0.1:0"}))
	e := &examination{ctx: t.Context()}
	e.configuration(c)

	e.machine()

	assert.True(t, slices.ContainsFunc(e.findings, func(f doctor.Finding) bool { return f.Check == "repair" && f.Status == doctor.Fail }), e.findings)
}
