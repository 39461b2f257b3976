// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package datadir

import "os"

// identify returns the identity of an open file.
func identify(f *os.File) (fileIdentity, error) { return identifyByStat(f) }
