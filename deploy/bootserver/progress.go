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

// promptReportTime is how long a report may hold up the answer to a machine.
const promptReportTime = 5 * time.Second

type progressKey struct {
	uuid  string
	stage node.BootStage
}

// noteScript reports that the machine fetches its boot script. If fast track depends on that, the report is committed before the
// machine gets the script, so that neither a quick agent nor a restart can overtake it. If it fails, the machine boots all the same.
func (s *Server) noteScript(ctx context.Context, n *node.Node, from string) {
	if s.Do != nil && n.AwaitsRecognition() {
		ctx, cancel := context.WithTimeout(ctx, promptReportTime)
		defer cancel()
		_, err := s.Do(ctx, n.UUID, node.Meta{}, node.BootProgress{Stage: node.BootScript, From: from})
		if err == nil {
			return
		}
		s.Logger.Warn("the fetch of a boot script is not recorded, so fast track may not keep this agent", "node", n.UUID, "error", err)
	}
	s.noteProgress(n, node.BootScript, from)
}

// noteProgress reports to the node's owner how far the machine has come, late and at best effort. After a lost report, a timeout counts
// from the sign before it and has a less exact text, and seeksMachine holds for longer. No decision may need this report: see noteScript.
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

// noteFailure reports to the node's owner, once for each boot, why the machine does not get its kernel or ramdisk; "" = there is no reason.
func (s *Server) noteFailure(n *node.Node, why string) {
	if s.Do == nil || why == "" || !n.AwaitsBootFile() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), promptReportTime)
	defer cancel()
	_, _ = s.Do(ctx, n.UUID, node.Meta{}, node.BootProgress{Failure: why})
}
