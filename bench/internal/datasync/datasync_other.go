// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package datasync

import "os"

// File flushes the file's data to disk.
func File(f *os.File) error { return f.Sync() }
