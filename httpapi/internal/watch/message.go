// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package watch

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"sync"

	"ferrite/httpapi/internal/socket"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

const (
	messageChanges = 4096     // read from the store for one message
	messageBytes   = 1 << 20  // a message ends at the next revision once it is this long
	sharedBytes    = 16 << 20 // of messages that are kept for other watchers
	sharedMessages = 1024
	maxEncoders    = 4 // messages that are encoded at once
)

// ErrCutOff refuses or ends a watch on a conductor whose replica may be outdated.
var ErrCutOff = &wire.Refusal{
	Status: http.StatusServiceUnavailable,
	Text:   "This conductor has no contact to the leader of the log, so it would miss changes. Watch another one from the same revision.",
}

var errOutdated = &wire.Refusal{
	Status: http.StatusGone,
	Text:   "A baseline has changed, so the selector may match other nodes. Read GET /v1/x/fleet or the list again, and watch from its revision.",
}

func errNotHeld(from node.Rev) *wire.Refusal {
	return &wire.Refusal{Status: http.StatusGone, Text: fmt.Sprintf(
		"This conductor does not hold the changes after revision %d. Read GET /v1/x/fleet or the list again, and watch from its revision.", from)}
}

// Kind is how a watch shows the records of one kind.
type Kind struct {
	Name   string // the collection's path below /v1
	Stored persistence.Kind
	Fields func(b []byte, v *wire.View, value any) []byte
}

// KindOf shows the given fields of the records of type T.
func KindOf[T any](name string, fields []*wire.Field[T]) Kind {
	return Kind{name, persistence.KindOf[T](), func(b []byte, v *wire.View, value any) []byte {
		return wire.AppendSparse(b, v, value.(*T), fields)
	}}
}

// Topic is what a watcher asks for. Watchers whose topics have the same key get the same bytes.
type Topic struct {
	Key      string
	Kinds    map[persistence.Kind]Kind
	KeepNode func(*node.Node) bool // nil = all nodes
	KeepJob  func(*inventory.Job) bool
	Redact   func(x any, field string) string
	MayWrite func(x any, field string) bool

	// ChangedAt is set if KeepNode reads baselines too, and returns the revision of their last change. Only the system scope can do so.
	ChangedAt func() node.Rev
}

// outdates reports whether unchanged nodes may have entered or left the view after a revision.
func (t *Topic) outdates(rev node.Rev) bool { return t.ChangedAt != nil && t.ChangedAt() > rev }

// showed reports whether the value that a change has replaced may have been part of the view. A node's earlier drift cannot be worked out,
// because its other records have been replaced with it.
func (t *Topic) showed(old any) bool {
	_, isNode := old.(*node.Node)
	return isNode && t.ChangedAt != nil || t.shows(old)
}

// shows reports whether a value, which may be nil, is part of the watcher's view.
func (t *Topic) shows(value any) bool {
	switch x := value.(type) {
	case *node.Node:
		return t.KeepNode == nil || t.KeepNode(x)
	case *inventory.Job:
		return t.KeepJob(x)
	default:
		return value != nil
	}
}

// changes are the changes after from: all of them while the store has them, else the changed set. A filtered watch cannot use the changed
// set, because only a node's old value shows that it has left the view.
func (h *Hub) changes(t *Topic, from, upto node.Rev) (list []persistence.Delta, coalesced, ok bool) {
	if list, ok = h.cfg.Changes.Deltas(from, upto, messageChanges); ok || t.KeepNode != nil {
		return list, false, ok
	}
	var kinds []persistence.Kind
	if from < upto {
		kinds = slices.Sorted(maps.Keys(t.Kinds))
	}
	list, ok = h.cfg.Changes.ChangedSince(kinds, from, upto, messageChanges)
	return list, true, ok
}

// message is one step of a watch.
type message struct {
	to    node.Rev           // the resume token
	frame socket.SharedFrame // empty = nothing that the topic shows has changed
}

// encodeMessage makes the message that follows from; nil = the changes are not held.
func (h *Hub) encodeMessage(t *Topic, f framing, from node.Rev, at Position) *message {
	h.encoders <- struct{}{}
	defer func() { <-h.encoders }()
	list, coalesced, ok := h.changes(t, from, at.Rev)
	if !ok {
		return nil
	}
	m := &message{to: at.Rev}
	if len(list) >= messageChanges {
		m.to = list[len(list)-1].Rev
	}
	view := &wire.View{Minor: wire.MaxMinor, Conductor: h.cfg.OwnerOf, Redact: t.Redact, MayWrite: t.MayWrite}
	var b []byte
	for i, d := range list {
		if len(b) >= messageBytes && d.Rev != list[i-1].Rev {
			m.to = list[i-1].Rev
			break
		}
		k, watched := t.Kinds[d.Key.Kind]
		shown := watched && t.shows(d.Value)
		if !watched {
			continue
		}
		if !shown && !coalesced && !t.showed(d.Old) {
			continue
		}
		b = wire.AppendString(append(b, `,{"kind":`...), k.Name)
		b = wire.AppendString(append(b, `,"uuid":`...), d.Key.ID)
		if shown {
			b = append(k.Fields(append(b, `,"fields":`...), view, d.Value), '}')
		} else {
			b = append(b, `,"removed":true}`...)
		}
	}
	if len(b) > 0 {
		m.frame.Bytes = f.message(m.to, messageJSON(m.to, at.Placement, coalesced, b[1:]))
	}
	return m
}

func messageJSON(rev node.Rev, placement uint64, coalesced bool, changes []byte) []byte {
	b := AppendPosition(make([]byte, 0, len(changes)+128), rev, placement)
	if coalesced {
		b = append(b, `,"coalesced":true`...)
	}
	return append(append(append(b, `,"changes":[`...), changes...), "]}"...)
}

// AppendPosition opens the object of a watch message or of the fleet.
func AppendPosition(b []byte, rev node.Rev, placement uint64) []byte {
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
		c.bytes += len(m.frame.Bytes)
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
