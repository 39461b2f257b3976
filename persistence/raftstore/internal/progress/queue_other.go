// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package progress

import "net"

// sendQueue knows nothing of the kernel's queue on this system, so only completed writes count as progress.
func sendQueue(net.Conn) func() int { return func() int { return 0 } }
