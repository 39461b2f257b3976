// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"time"

	"ferrite/node"
	"ferrite/node/internal/belief"
	"ferrite/node/internal/bmcwork"
)

// A power cut that nobody has asked for is decided twice (P12). The first decision is marked, and its actor looks at the BMC instead of
// committing it. The message then comes again with that look. A start by the power sync takes the same way.

// writeLookPause is the time between the looks for a flow that has missed its deadline.
const writeLookPause = time.Minute

// stepAfterLook lets an unasked cut through, or puts it off. The message has aged during the look, so it decides nothing else.
func stepAfterLook(env node.Env, n *node.Node, m node.LookedBeforeCut) (node.Decision, error) {
	_, isPoll := m.Msg.(node.Done) // it names its phase, and heartbeats change the revision all the time
	if n == nil || n.Rev != m.Rev && !isPoll {
		return node.Decision{}, nil
	}

	cut, err := Step(env, withWaitOver(n), m.Msg)
	if err != nil || !cut.UnaskedCut {
		return node.Decision{}, err
	}
	cut.UnaskedCut = false

	target := node.PowerOff
	if cut.Synced != nil {
		target = cut.Synced.To
	}
	wait, why := bmcwork.WaitFor(&env, n, m.Write, target)
	if why == "" {
		return cut, nil
	}

	env.Facts.Now = env.Now
	n = cautious(&env.Facts, n, m.Msg)
	s := &step{env: env, msg: m, old: n, n: n.Clone()}
	if env.Waited(wait.Since) < wait.Limit() {
		return s.putOffCut(wait, target, why)
	}

	s.ids = len(cut.History) // the entries of one commit need different UUIDs
	text := fmt.Sprintf("%s after a wait of %.0f minutes, although %s.",
		waitWords[target].done, wait.Limit().Minutes(), why)
	s.history("monitoring", text, true)
	cut.History = append(s.d.History, cut.History...)
	if m.Write.Marks != "" {
		cut.Node.DriverInternalInfo = node.With(cut.Node.DriverInternalInfo, node.StaleTasksKey, m.Write.Marks)
	}
	return cut, nil
}

// withWaitOver returns the record from which the cut is decided. It has all its retries.
func withWaitOver(n *node.Node) *node.Node {
	if !n.WaitsForWrite() {
		return n
	}

	wait, _ := n.WriteWait()
	wait.Over = true
	n = n.Clone()
	n.SetWriteWait(wait)
	belief.ResetRetries(n)
	dropWriteNote(n)
	return n
}

// waitWords name the command that waits, by its target.
var waitWords = map[node.PowerState]struct{ command, toDo, done string }{
	node.PowerOff: {"power-off", "cut the power", "The power is cut"},
	node.PowerOn:  {"power-on", "start the machine", "The machine is started"},
}

// putOffCut records the wait and its reason. For the power sync, it commits only what has changed.
func (s *step) putOffCut(wait node.WriteWait, target node.PowerState, why string) (node.Decision, error) {
	n := s.n
	before, _ := n.WriteWait()
	isNews := !n.WaitsForWrite() || before.Seen != wait.Seen
	words := waitWords[target]
	end := s.env.Now.Add(wait.Limit() - s.env.Waited(wait.Since))
	command := fmt.Sprintf("ferrite node %s %s", target, n.UUID)
	if wait.Seen && target == node.PowerOff {
		command = fmt.Sprintf("ferrite node power off %s --allow broken-update", n.UUID)
	}
	text := fmt.Sprintf(`An automatic %s waits until %s at most, because %s. To %s now, run "%s".`,
		words.command, end.UTC().Format(time.RFC3339), why, words.toDo, command)
	if isNews {
		s.history("monitoring", text, false)
	}

	n.SetWriteWait(wait)
	showWriteNote(n, text)
	belief.ResetRetries(n)

	unchanged := !isNews && n.LastError == s.old.LastError && s.old.SyncFails == 0
	switch {
	case n.Paused != nil && n.Paused.Late(s.env.Now):
		n.Paused.Till = s.env.Now.Add(writeLookPause)
	case unchanged:
		return node.Decision{}, nil
	}
	return s.commit()
}

// showWriteNote puts the note before an ordinary error. There is room for one note only, so another one stays.
func showWriteNote(n *node.Node, text string) {
	dropWriteNote(n)
	n.SettleErrorNote()

	earlier := n.LastError
	isOrdinary := n.ErrorNote.Kind == node.NoNote || n.ErrorNote.Kind == node.NoteGaveUp
	if earlier == "" || isOrdinary {
		n.SetError(node.NoteWriteWait, text)
		n.AddError(earlier)
	}
}

func dropWriteNote(n *node.Node) {
	rest, found := n.ErrorAfter(node.NoteWriteWait)
	if found {
		n.SetError(node.NoNote, rest)
	}
}

func hasWriteWait(n *node.Node) bool {
	_, found := n.WriteWait()
	return found
}

func endWriteWait(n *node.Node) {
	dropWriteNote(n)
	n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.WriteWaitKey)
}

// keepWriteWait runs in every commit of an existing node. It ends a wait whose cut is no longer due. Maintenance does not
// end a write, so one that was seen goes on refusing requests, until its bound.
func (s *step) keepWriteWait() {
	n, old := s.n, s.old
	movedOn := n.PowerState != old.PowerState || n.ProvisionState != old.ProvisionState
	switch {
	case !hasWriteWait(n):
	case movedOn, n.Maintenance && !n.SeesOtherWrite(), old.Maintenance && n.OutwaitedWrite(s.env.Now):
		endWriteWait(n)
	case n.Maintenance:
		dropWriteNote(n)
	}
}
