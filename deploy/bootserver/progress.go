// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"cmp"
	"context"
	"time"

	"ferrite/node"
	"ferrite/node/inventory"
)

// progressDelay holds a report back, so that a machine that has advanced by then costs no log entry.
const progressDelay = 2 * time.Second

// nextCardTime is how long a machine may take to ask through an enabled port, before a disabled one that has asked is reported.
const nextCardTime = 10 * time.Second

// promptReportTime is how long a report may hold up the answer to a machine.
const promptReportTime = 5 * time.Second

type progressKey struct {
	uuid  string
	stage node.BootStage // 0 = the report of a disabled port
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
	s.noteProgress(n, node.BootProgress{Stage: node.BootScript, From: from})
}

// noteProgress reports to the node's owner how far the machine has come, late and at best effort. After a lost report, a timeout counts
// from the sign before it and has a less exact text, and seeksMachine holds for longer. No decision may need this report: see noteScript.
func (s *Server) noteProgress(n *node.Node, report node.BootProgress) {
	report.Ago = progressDelay
	s.reportAfter(progressDelay, n, report, func(n *node.Node) bool { return n.Awaits(report.Stage) })
}

// noteDisabledPort reports a card that was passed over, unless another card of its node is served soon.
func (s *Server) noteDisabledPort(n *node.Node, card *inventory.Port) {
	report := node.BootProgress{DisabledPort: &node.DisabledPort{UUID: card.UUID, Address: card.Address}}
	s.reportAfter(nextCardTime, n, report, (*node.Node).AwaitsAnyCard)
}

// reportAfter sends a report that is still news to the same operation after a delay. Only one of a kind waits for each node.
func (s *Server) reportAfter(delay time.Duration, n *node.Node, report node.BootProgress, isNews func(*node.Node) bool) {
	key := progressKey{n.UUID, report.Stage}
	if s.Do == nil || !isNews(n) {
		return
	}
	if _, pending := s.progress.LoadOrStore(key, true); pending {
		return
	}
	op := cmp.Or(n.Paused, n.Intent)
	time.AfterFunc(delay, func() {
		defer s.progress.Delete(key)
		store, err := s.Store()
		if err != nil {
			return
		}
		now, ok := store.Node(key.uuid)
		if !ok || !isNews(now) || cmp.Or(now.Paused, now.Intent).ID != op.ID {
			return
		}
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		_, _ = s.Do(ctx, key.uuid, node.Meta{}, report)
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
