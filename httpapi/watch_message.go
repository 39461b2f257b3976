// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"sync"

	"ferrite/httpapi/wire"
	"ferrite/inventory"
	"ferrite/node"
	"ferrite/persistence"
)

const (
	messageChanges = 4096     // read from the store for one message
	messageBytes   = 1 << 20  // a message ends at the next revision once it is this long
	sharedBytes    = 16 << 20 // of messages that are kept for other watchers
	sharedMessages = 1024
	maxEncoders    = 4 // messages that are encoded at once
)

var errCutOff = &wire.Refusal{
	Status: http.StatusServiceUnavailable,
	Text:   "This conductor has no contact to the leader of the log, so it would miss changes. Watch another one from the same revision.",
}

func errNotHeld(from node.Rev) *wire.Refusal {
	return &wire.Refusal{Status: http.StatusGone, Text: fmt.Sprintf(
		"This conductor does not hold the changes after revision %d. Read GET /v1/x/fleet or the list again, and watch from its revision.", from)}
}

// topic is what a watcher asks for. Watchers whose topics have the same key get the same bytes.
type topic struct {
	key      string
	kinds    map[persistence.Kind]watchedKind
	keep     []func(*node.Node) bool
	keepJob  func(*inventory.Job) bool
	redact   func(x any, field string) string
	mayWrite func(x any, field string) bool
}

// shows reports whether a value, which may be nil, is part of the watcher's view.
func (t *topic) shows(value any) bool {
	switch x := value.(type) {
	case *node.Node:
		return keepsAll(t.keep, x)
	case *inventory.Job:
		return t.keepJob(x)
	default:
		return value != nil
	}
}

// changes are the changes after from: all of them while the store has them, else the changed set. A filtered watch cannot use the changed
// set, because only a node's old value shows that it has left the view.
func (s *Server) changes(t *topic, from, upto node.Rev) (list []persistence.Delta, coalesced, ok bool) {
	if list, ok = s.cfg.Changes.Deltas(from, upto, messageChanges); ok || len(t.keep) > 0 {
		return list, false, ok
	}
	var kinds []persistence.Kind
	if from < upto {
		kinds = slices.Sorted(maps.Keys(t.kinds))
	}
	list, ok = s.cfg.Changes.ChangedSince(kinds, from, upto, messageChanges)
	return list, true, ok
}

// checkHeld refuses a revision that a watch cannot begin at. After a read index, one from the future is of another cluster.
func (s *Server) checkHeld(t *topic, from node.Rev) *wire.Refusal {
	if _, _, ok := s.changes(t, from, from); !ok || from > s.cfg.Changes.Applied() {
		return errNotHeld(from)
	}
	return nil
}

// message is one step of a watch.
type message struct {
	to    node.Rev // the resume token
	frame []byte   // nil = nothing that the topic shows has changed
	file  frameFile
}

// encodeMessage makes the message that follows from; nil = the changes are not held.
func (s *Server) encodeMessage(t *topic, f framing, from node.Rev, at position) *message {
	s.encoders <- struct{}{}
	defer func() { <-s.encoders }()
	list, coalesced, ok := s.changes(t, from, at.rev)
	if !ok {
		return nil
	}
	m := &message{to: at.rev}
	if len(list) >= messageChanges {
		m.to = list[len(list)-1].Rev
	}
	view := &wire.View{Minor: wire.MaxMinor, Conductor: s.ownerOf, Redact: t.redact, MayWrite: t.mayWrite}
	var b []byte
	for i, d := range list {
		if len(b) >= messageBytes && d.Rev != list[i-1].Rev {
			m.to = list[i-1].Rev
			break
		}
		k, watched := t.kinds[d.Key.Kind]
		shown := watched && t.shows(d.Value)
		if !watched || !shown && !coalesced && !t.shows(d.Old) {
			continue
		}
		b = wire.AppendString(append(b, `,{"kind":`...), k.name)
		b = wire.AppendString(append(b, `,"uuid":`...), d.Key.ID)
		if shown {
			b = append(k.fields(append(b, `,"fields":`...), view, d.Value), '}')
		} else {
			b = append(b, `,"removed":true}`...)
		}
	}
	if len(b) > 0 {
		m.frame = f.message(m.to, messageJSON(m.to, at.placement, coalesced, b[1:]))
	}
	return m
}

func messageJSON(rev node.Rev, placement uint64, coalesced bool, changes []byte) []byte {
	b := appendPosition(make([]byte, 0, len(changes)+128), rev, placement)
	if coalesced {
		b = append(b, `,"coalesced":true`...)
	}
	return append(append(append(b, `,"changes":[`...), changes...), "]}"...)
}

// appendPosition opens the object of a watch message or of the fleet.
func appendPosition(b []byte, rev node.Rev, placement uint64) []byte {
	b = strconv.AppendUint(append(b, `{"revision":`...), uint64(rev), 10)
	return append(strconv.AppendUint(append(b, `,"placement":"`...), placement, 16), '"')
}

type messageKey struct {
	topic     string
	framing   framing
	from      node.Rev
	placement uint64
}

// messageCache lets all watchers at one revision share a message. It starts over when it is full.
type messageCache struct {
	mu      sync.Mutex // guards the fields below
	entries map[messageKey]func() *message
	bytes   int
}

// get calls encode once for all callers with one key.
func (c *messageCache) get(key messageKey, encode func() *message) *message {
	c.mu.Lock()
	entry := c.entries[key]
	if entry == nil {
		if c.entries == nil || c.bytes > sharedBytes || len(c.entries) >= sharedMessages {
			c.entries, c.bytes = map[messageKey]func() *message{}, 0
		}
		entry = sync.OnceValue(func() *message { return c.count(encode()) })
		c.entries[key] = entry
	}
	c.mu.Unlock()
	return entry()
}

func (c *messageCache) count(m *message) *message {
	c.mu.Lock()
	defer c.mu.Unlock()
	if m != nil {
		c.bytes += len(m.frame)
	}
	if c.bytes > 2*sharedBytes { // many encodings were under way at once
		c.entries, c.bytes = nil, 0
	}
	return m
}

func (c *messageCache) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries = nil
}
