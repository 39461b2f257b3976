// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"fmt"
)

// Introduce sends an introduction to a member of the log, and returns what its Net.Introduced answers. It takes the
// address, because it serves for members that gossip misses. It touches no disk.
func (ms *Members) Introduce(ctx context.Context, name, address string, introduction []byte) ([]byte, error) {
	if !namesIn(ms.s.raft.GetConfiguration().Configuration().Servers)[name] {
		return nil, fmt.Errorf("conductor %s %w", name, ErrNoMember)
	}

	answer, _, err := ms.s.port.askKeptAt(ctx, name, address, callIntroduce, introduction)
	return answer, err
}

func (n *Net) introduced(introduction []byte) []byte {
	if n.Introduced == nil {
		return nil
	}
	return n.Introduced(introduction)
}
