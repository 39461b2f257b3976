// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package limits

import (
	"net"
	"time"
)

// peerState needs Linux. Elsewhere no request counts as abandoned.
func peerState(net.Conn) (hungUp bool, lastData time.Duration) { return false, 0 }
