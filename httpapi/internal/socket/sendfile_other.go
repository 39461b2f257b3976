// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package socket

import "net"

// frameFile needs Linux's memory files. Elsewhere each watcher gets a copy.
type frameFile struct{}

func (*frameFile) send(net.Conn, []byte) int { return 0 }
