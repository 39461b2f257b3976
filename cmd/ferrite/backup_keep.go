// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
)

// datedBackup is the time layout of the file names that --keep writes. They sort by age.
const datedBackup = "ferrite-20060102T150405Z.backup"

// backupAndPrune writes a dated backup into dir. Only after that has succeeded does it delete the oldest ones beyond keep.
func backupAndPrune(c *cobra.Command, dir string, a *apiFlags, keep int) error {
	if keep < 1 {
		return usageError{fmt.Errorf("--keep is %d: wanted 1 or more", keep)}
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return usageError{fmt.Errorf("with --keep, wanted an existing folder: %w", err)}
	}
	name := time.Now().UTC().Format(datedBackup)
	if err := backup(c, filepath.Join(dir, name), a, true); err != nil {
		return err
	}
	var older []string
	for _, e := range entries {
		if _, err := time.Parse(datedBackup, e.Name()); err == nil && e.Type().IsRegular() && e.Name() != name {
			older = append(older, filepath.Join(dir, e.Name()))
		}
	}
	for _, file := range older[:max(0, len(older)+1-keep)] {
		if err := os.Remove(file); err != nil {
			return err
		}
		fmt.Fprintln(c.OutOrStdout(), "deleted", file)
	}
	return nil
}
