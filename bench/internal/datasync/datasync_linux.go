// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datasync

import (
	"os"
	"syscall"
)

// File flushes the file's data to disk, as the log does.
func File(f *os.File) error { return syscall.Fdatasync(int(f.Fd())) }
