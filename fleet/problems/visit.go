// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"context"
	"runtime/debug"
	"time"

	"ferrite/bmc"
	"ferrite/inventory/health"
	"ferrite/node"
)

// longestVisit bounds the readings of one machine. An IPMI BMC with a long log needs thousands of commands, which all yield.
const longestVisit = 10 * time.Minute

// visit is what is to be read of one machine.
type visit struct {
	machine   *machine // a worker may only read its uuid without the lock
	network   string
	asks      bool // the BMC's log is read
	parts     bool // with asks: its parts too, whatever the log says
	inventory bool
	signs     health.Signs
	events    uint32
	position  health.Position
}

func (w *Watcher) work(ctx context.Context, queue <-chan visit) {
	for {
		select {
		case <-ctx.Done():
			return
		case v := <-queue:
			l := w.look(ctx, v)
			w.mu.Lock()
			v.machine.end(v, l, time.Now(), w.pace)
			if w.visits[v.network]--; w.visits[v.network] == 0 {
				delete(w.visits, v.network)
			}
			w.mu.Unlock()
		}
	}
}

// look makes a visit. It returns a zero look if the node is gone or busy.
func (w *Watcher) look(ctx context.Context, v visit) (l health.Look) {
	defer func() {
		if p := recover(); p != nil { // the answers of one BMC must not end the conductor
			w.Logger.Error("a health check has panicked", "node", v.machine.uuid, "panic", p, "stack", string(debug.Stack()))
			l = health.Look{}
		}
	}()
	n, ok := w.Board.store.Node(v.machine.uuid)
	if !ok || v.asks && offLimits(n) {
		return l
	}
	l.BMC = w.Endpoint(n)
	if v.inventory {
		l.Stock = inventoryOf(w.Board.store, n)
	}
	if e := w.Examiner(n); v.asks && e != nil {
		limit, cancel := context.WithTimeout(ctx, longestVisit)
		defer cancel()
		l.Signs = v.signs
		l.News, l.Findings = w.ask(limit, e, n, v)
	}
	if ctx.Err() == nil {
		l.At = time.Now()
	}
	return l
}

// offLimits reports whether a node's BMC is left alone, used by an operation, or may be writing flash (M1).
func offLimits(n *node.Node) bool {
	busy := n.Intent != nil || n.Paused != nil || n.BMCBusy() != ""
	return busy || health.LeftAlone(n)
}

// ask reads the log before the parts, so that no event falls between the two. Without a log, only the parts can show a change.
func (w *Watcher) ask(ctx context.Context, e bmc.Examiner, n *node.Node, v visit) (news *health.News, _ *health.Findings) {
	w.LogReads.Add(1)
	if read, err := e.News(ctx, n, v.position); err != nil {
		w.failed(ctx, n, "event log", err)
	} else if !read.Absent {
		news = &read
	}
	if news != nil && len(news.Entries) == 0 && !v.parts {
		return news, nil
	}
	w.PartReads.Add(1)
	found, err := e.Examine(ctx, n)
	if err != nil {
		w.failed(ctx, n, "parts", err)
		found = health.Findings{Partial: true}
	}
	return news, &found
}

func (w *Watcher) failed(ctx context.Context, n *node.Node, what string, err error) {
	if ctx.Err() != context.Canceled {
		w.Failures.Add(1)
		w.Logger.Info("a health check could not read a machine", "node", n.UUID, "reading", what, "error", err)
	}
}
