// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package safety

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestWrongOptionsAreNamed(t *testing.T) {
	self := filepath.Join(t.TempDir(), "ferrite")
	require.NoError(t, os.WriteFile(self, []byte("#!/bin/sh\necho ferrite 1.0\n"), 0o700))
	with := func(name, value string) (options, error) {
		variables := map[string]string{"SEED": "7, 8", "FERRITE_BIN": self}
		variables[name] = value
		return readOptions(func(name string) string { return variables[name] })
	}
	o, err := with("FOR", "1h")
	require.NoError(t, err)
	require.Equal(t, options{seeds: []uint64{7, 8}, length: time.Hour, machines: 200, binary: self}, o)
	for name, value := range map[string]string{"SEED": "-1", "FOR": "10", "MACHINES": "3", "FERRITE_BIN": "/bin/true", "LATEST_BIN": self + ".missing"} {
		_, err := with(name, value)
		require.ErrorContains(t, err, name+" is ")
	}
}
