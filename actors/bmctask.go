// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"time"

	"ferrite/node"
)

// unwatchedPause is how soon a task is tried again that no driver could look at.
const unwatchedPause = time.Minute

// taskWatched ends one turn of the watch over a node's BMC task.
type taskWatched struct{}

// watchTask looks at the task that an ended flow has left, again and again (S17). It follows the record and not an event, so it goes on
// after a restart or a takeover. It only reads, and needs no permit.
func (a *nodeActor) watchTask() {
	n, f := a.n, a.f
	if a.watching || a.gone || a.guest || n == nil || a.commit != nil || n.Intent != nil || n.Quarantined != "" {
		return
	}
	t, kept := n.KeptBMCTask()
	if !kept || !f.cfg.Wanted(n) || !f.running.begin() {
		return
	}
	a.watching = true
	self := a.seat
	go func(t node.BMCTask) { // a captured one would be allocated for every message
		seen, pause, ok := f.lookAtTask(n, t)
		if ok {
			f.post(n.UUID, self, &outcome{msg: seen})
		}
		f.running.end()
		if f.runner.Sleep(pause) {
			f.post(n.UUID, self, &taskWatched{})
		}
	}(t)
}

// lookAtTask asks the driver of the step that began a task. Without that driver, only an operator can lift the guard.
func (f *Fleet) lookAtTask(n *node.Node, t node.BMCTask) (seen node.TaskSeen, pause time.Duration, ok bool) {
	pause = unwatchedPause
	defer f.catch(new(error), "a read failed in our own code", "node", n.UUID)
	if d := f.driver(n, t.Interface()); d != nil && d.Watcher != nil {
		seen, pause = d.Watcher.WatchTask(f.serving(n.UUID), n, t)
		ok = f.ctx.Err() == nil
	}
	return seen, pause, ok
}
