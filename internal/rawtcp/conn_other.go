// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux || race

package rawtcp

import "net"

// Wrap returns c.
func Wrap(c net.Conn) net.Conn { return c }
