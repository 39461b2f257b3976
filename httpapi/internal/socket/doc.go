// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package socket serves connections that outlive their request: WebSockets and streams of server-sent events. A handler opens a Conn
// and hijacks it. The package also carries serial consoles and VNC over a WebSocket. Any goroutine may write to a Conn; one reads.
package socket
