// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package engine

import "net"

// limitRetransmission discards unsent data when the connection is closed, which is all that other systems offer.
func limitRetransmission(c *net.TCPConn) { _ = c.SetLinger(0) }
