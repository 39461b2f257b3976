// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package slowdisk

import "errors"

// Attach needs Linux.
func (*Disk) Attach() error { return errors.New("syncs can only be delayed on Linux") }
