// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import "syscall"

// directIO opens a file past the page cache.
const directIO = syscall.O_DIRECT
