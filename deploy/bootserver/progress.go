// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"cmp"
	"context"
	"time"

	"ferrite/node"
)

// progressDelay holds a report back, so that a machine that has advanced by then costs no log entry.
const progressDelay = 2 * time.Second

type progressKey struct {
	uuid  string
	stage node.BootStage
}

// noteProgress tells the node's owner how far the machine has come. A lost report only makes a timeout's text less exact.
func (s *Server) noteProgress(n *node.Node, stage node.BootStage, from string) {
	key := progressKey{n.UUID, stage}
	if s.Do == nil || !n.Awaits(stage) {
		return
	}
	if _, pending := s.progress.LoadOrStore(key, true); pending {
		return
	}
	op := cmp.Or(n.Paused, n.Intent)
	time.AfterFunc(progressDelay, func() {
		defer s.progress.Delete(key)
		store, err := s.Store()
		if err != nil {
			return
		}
		now, ok := store.Node(key.uuid)
		if !ok || !now.Awaits(stage) || cmp.Or(now.Paused, now.Intent).ID != op.ID {
			return
		}
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		_, _ = s.Do(ctx, key.uuid, node.Meta{}, node.BootProgress{Stage: stage, From: from, Ago: progressDelay})
	})
}

// noteFailure tells the node's owner, once for each boot, why the machine does not get its kernel or ramdisk; "" = there is no reason.
func (s *Server) noteFailure(n *node.Node, why string) {
	if s.Do == nil || why == "" || !n.AwaitsBootFile() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	_, _ = s.Do(ctx, n.UUID, node.Meta{}, node.BootProgress{Stage: node.BootScript, Failure: why})
}
