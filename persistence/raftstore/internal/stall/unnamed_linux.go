// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stall

import (
	"os"

	"golang.org/x/sys/unix"
)

// createUnnamed creates a file that never has a name.
func createUnnamed(dir string) (*os.File, error) {
	return os.OpenFile(dir, os.O_WRONLY|unix.O_TMPFILE, 0o600)
}
