// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"context"
	"slices"
	"sync"
	"time"

	"ferrite/node"
)

// confirmedWait is how long a response waits for data that only the nodes' owners have.
const confirmedWait = 500 * time.Millisecond

// confirmedAtOnce bounds the nodes in one call to an owner. The reply takes about 80 bytes per node, 250 with health.
const confirmedAtOnce = 10_000

// AskOwners sends a question to each owner about its nodes, and waits for the replies. told may be called from several goroutines.
func AskOwners(commands Commands, meta node.Meta, byOwner map[string][]string, q node.GetConfirmed, told func(asked []string, reply node.Confirmed)) {
	ctx, cancel := context.WithTimeout(context.Background(), confirmedWait)
	defer cancel()
	var wg sync.WaitGroup
	for _, uuids := range byOwner {
		for part := range slices.Chunk(uuids, confirmedAtOnce) {
			q := q
			q.Nodes = part[1:]
			wg.Go(func() {
				reply, err := commands.Do(ctx, part[0], meta, q)
				if confirmed, ok := reply.(node.Confirmed); ok && err == nil {
					told(part, confirmed)
				}
			})
		}
	}
	wg.Wait()
}
