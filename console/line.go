// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"ferrite/bmc"
	"ferrite/console/stream"
	"ferrite/node"
)

const (
	minBackoff = time.Second
	maxBackoff = time.Minute
	longLine   = 30 * time.Second // a line that was open for this long is reopened without back-off

	stableLine    = 90 * time.Second // it includes the time that a driver needs to notice a loss, which is half a minute for IPMI
	maxShortLines = 4                // in a row; the next opening then counts as failed until its line is stable

	contestTime = 10 * time.Minute // a line that was taken back, and is lost again this soon, may be wanted by a person
)

// Track gives a node a hub if it has none. claim identifies the node's owner and BMC: a line that was opened under another claim is closed.
func (s *Service) Track(n *node.Node, claim string) {
	s.mu.Lock()
	h := s.hubs[n.UUID]
	if h == nil {
		h = &hub{
			s: s, uuid: n.UUID, seeded: make(chan struct{}), state: stream.Opening, version: 1, claim: claim, force: true,
			epoch: 1 + rand.Uint64N(1<<48), // fits a JavaScript number
		}
		s.hubs[n.UUID] = h
		go h.seed(n)
	}
	s.mu.Unlock()
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.claim != claim && h.sink != nil {
		h.force = true
		h.inherited = h.end // viewers that return from an interim owner have seen this output
		h.drop(stream.Opening, "")
		h.mark("the node's owner or BMC has changed")
	}
	h.claim = claim
	h.listedDown = n.ConsoleError != ""
}

// Release closes a node's line and hub. Its viewers look for the next owner.
func (s *Service) Release(uuid string) {
	h := s.hub(uuid)
	if h == nil {
		return
	}
	h.mu.Lock()
	if h.line != nil {
		h.mark("%s closed the line", s.cfg.Name)
	}
	h.closed = true
	h.drop(stream.Down, "")
	h.remove(func(*member) bool { return true })
	h.mu.Unlock()
	s.keepScreens(map[string]screen{uuid: h.screen()})
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.hubs, uuid)
}

// Due reports whether a node's line should be opened now. If the caller's commit fails, it is due again after a pause.
func (s *Service) Due(uuid string) bool {
	h := s.hub(uuid)
	if h == nil {
		return false
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	due := h.due(time.Now())
	if due {
		h.retryAt = time.Now().Add(minBackoff)
	}
	return due
}

// due is also true for an open line that has become stable, because only an opening ends the error in the node's record.
func (h *hub) due(now time.Time) bool {
	recovered := h.listedDown && h.shortLines >= maxShortLines && h.isStable()
	return (h.sink == nil || recovered) && !now.Before(h.retryAt)
}

// isStable needs h.mu.
func (h *hub) isStable() bool { return h.line != nil && time.Since(h.opened) > stableLine }

// flapping returns an error if the line is likely to end like those before it. It needs h.mu.
func (h *hub) flapping() error {
	if h.shortLines < maxShortLines || h.isStable() {
		return nil
	}
	return fmt.Errorf("the line keeps ending soon after its opening: %s", h.lastLoss)
}

// Open opens the line of a tracked node under a permit (S14).
func (s *Service) Open(ctx context.Context, n *node.Node, serial bmc.Serial, p bmc.Permit) (err error) {
	h := s.hub(n.UUID)
	if h == nil {
		return errNoHub
	}
	select {
	case <-h.seeded:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	k := &sink{h: h}
	h.mu.Lock()
	if h.closed || h.line != nil {
		defer h.mu.Unlock()
		h.retryAt = time.Now().Add(longLine) // an operation may keep the record from changing for long
		return h.flapping()
	}
	force := h.force
	h.sink = k
	h.mu.Unlock()

	var line bmc.Line
	err = errors.New("the driver failed") // stays if it panics
	defer func() { err = h.settle(k, line, err) }()
	line, err = serial.OpenLine(ctx, n, p, k, force)
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return err
}

// settle takes the outcome of an opening, and returns that for the node's record.
func (h *hub) settle(k *sink, line bmc.Line, err error) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case h.sink != k: // lost or released meanwhile
		if err == nil {
			line.Close()
		}
	case errors.Is(err, bmc.ErrLineTaken):
		h.drop(stream.Taken, err.Error())
	case errors.Is(err, context.Canceled), errors.Is(err, bmc.ErrPermit): // these say nothing about the line
		h.drop(h.state, h.reason)
	case err != nil:
		h.drop(stream.Down, err.Error())
	default:
		h.markGap()
		h.line, h.force, h.opened = line, false, time.Now()
		if !k.taken {
			h.setState(stream.Open, "")
		}
	}
	return cmp.Or(err, h.flapping())
}

// clock formats a time for a marker, with the date unless it is recent.
func clock(t time.Time) string {
	if time.Since(t) > 12*time.Hour {
		return t.UTC().Format(time.DateTime)
	}
	return t.UTC().Format(time.TimeOnly)
}

// drop closes the line and schedules the next attempt. It needs h.mu.
func (h *hub) drop(state stream.State, reason string) {
	if h.line != nil {
		h.line.Close()
		since := h.opened // a dead line is noticed late, so the gap begins at its last sign of life
		if h.lastOutput.After(since) {
			since = h.lastOutput
		}
		h.gap = "the line is back; output between " + clock(since)
		if time.Since(h.opened) > longLine {
			h.backoff = 0
		}
		if h.isStable() {
			h.shortLines = 0
		}
	}
	h.line, h.sink = nil, nil
	h.retryAt = time.Now().Add(h.backoff - rand.N(h.backoff/4+1))
	h.backoff = min(max(2*h.backoff, minBackoff), maxBackoff)
	h.setState(state, reason)
}

// reopen makes the line due at once. It needs h.mu.
func (h *hub) reopen(why string) {
	h.force = h.force || h.state != stream.Taken // our own session may still be closing
	h.backoff = 0
	h.drop(stream.Opening, "")
	h.mark("%s", why)
}

// sink connects one line to its hub. The hub ignores the sinks of former lines.
type sink struct {
	h     *hub
	taken bool // guarded by h.mu
}

// Output implements bmc.LineSink.
func (k *sink) Output(b []byte) {
	k.h.mu.Lock()
	defer k.h.mu.Unlock()
	if k.h.sink == k && len(b) > 0 {
		k.h.markGap()
		k.h.print(b)
	}
}

// markGap puts the marker of a gap before the first output of a new line. It needs h.mu.
func (h *hub) markGap() {
	if h.gap != "" {
		h.mark("%s and %s UTC may be missing", h.gap, clock(time.Now()))
		h.gap = ""
	}
}

// Event implements bmc.LineSink.
func (k *sink) Event(e bmc.LineEvent) {
	h := k.h
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.sink != k {
		return
	}
	text := e.Reason
	if e.Unconfirmed > 0 {
		text += fmt.Sprintf("; the last %d typed bytes may not have arrived", e.Unconfirmed)
	}
	switch e.Kind {
	case bmc.LineGap:
		h.mark("output may be missing here: %s", text)
	case bmc.LineTaken:
		k.taken = true
		h.mark("the line was taken: %s", text)
		h.setState(stream.Taken, e.Reason)
	case bmc.LineNote:
		h.mark("%s", text)
		h.statusChanged()
	case bmc.LineLost:
		isContested := h.takesBack && time.Since(h.opened) < contestTime
		h.takesBack = e.MayLinger && !isContested
		h.force = h.force || h.takesBack
		h.s.losses.Add(1)
		h.shortLines++ // drop forgets that of a stable line
		h.lastLoss = stream.Printable(e.Reason)
		h.mark("the line is down: %s", text)
		h.drop(stream.Down, e.Reason)
	default:
		return
	}
	h.markers[len(h.markers)-1].InputLost = e.Unconfirmed > 0
}
