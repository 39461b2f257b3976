// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import "time"

// abandonedAfter spares a client that closes its side right after its request, or does not care for the answer.
const abandonedAfter = 5 * time.Second

// Abandoned reports whether the client has hung up on a request that arrived long ago, as when this process was paused.
func (c *Conn) Abandoned() bool {
	if c == nil {
		return false
	}
	hungUp, lastData := peerState(c.Conn)
	return hungUp && lastData >= abandonedAfter
}
