// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	"ferrite/node"
)

// Resource holds the rules specific to one resource kind other than nodes. Creation, update, deletion and their notifications are common to
// all kinds (Step).
type Resource[T any] struct {
	Object string // as notifications call it: "deploytemplate"
	Title  string // as errors begin: "Deploy template"
	Head   func(*T) Head

	// Unique are keys that no other record may hold, like "mac/52:54:..."; nil = it has none but its UUID. Taken is the error text for a
	// duplicate, keyed by the word before the first slash; each %s in it is a part of the key.
	Unique func(*T) []string
	Taken  map[string]string
	// Settle validates a new or changed resource and normalizes it for storage; nil = store it unchanged.
	Settle func(at Around, x *T) error
	// Allow checks a change against related records. old is nil on create, next on delete. A nil Allow permits everything.
	Allow func(at Around, old, next *T) error
	// Cascade returns the ports of the node that an update changes too; nil = none.
	Cascade func(at Around, old, next *T, now time.Time) []*Port

	fields node.Fields[T]
}

// Head points at the fields common to all resources.
type Head struct {
	UUID                 *string
	CreatedAt, UpdatedAt *time.Time
	Rev, Created         *node.Rev // filled by the store
}

// Around holds the related records that the rules may read.
type Around struct {
	Node   *node.Node                            // the resource's node, nil = none
	Ports  []*Port                               // of this node
	Groups []*Portgroup                          // of this node
	Nodes  func(which func(*node.Node) bool) int // counts nodes

	// Only the comparison of an agent with its node, and an inspection, have these.
	Hardware      *Hardware                   // the result of the last inspection, nil = none
	PortHolder    func(mac string) *node.Node // the node that has a port with an address, nil = none
	Machines      MachineIndex
	AcceptUnknown bool // the setting accept_unknown_machines
}

// Decision is what Step decided: commit Next (or its removal) and Notices in one entry, under the condition that the record is unchanged.
// With no Next there are only notices.
type Decision[T any] struct {
	Next    *T       // the record to write or, with Delete, to remove
	Unique  []string // the keys that it holds
	Delete  bool     // remove it
	Ports   []*Port  // to write in the same entry
	Notices []node.Notice
}

// Requests about a resource.
type (
	// Create stores a new one.
	Create[T any] struct{ New *T }
	// Update replaces the fields named in Changed (as on the wire) by those of Want if the record's Rev is still Want's, else *node.Error of
	// kind Stale.
	Update[T any] struct {
		Want    *T
		Changed []string
	}
	// Delete removes it.
	Delete[T any] struct{ UUID string }
)

// MsgName names the message.
func (Create[T]) MsgName() string { return "Create" + reflect.TypeFor[T]().Name() }

// MsgName names the message.
func (Update[T]) MsgName() string { return "Update" + reflect.TypeFor[T]().Name() }

// MsgName names the message.
func (Delete[T]) MsgName() string { return "Delete" + reflect.TypeFor[T]().Name() }

// rules holds the rules of all kinds by resource type.
var rules = map[reflect.Type]any{}

// resource fills in the fields derived from the type.
func resource[T any](k Resource[T]) *Resource[T] {
	k.fields = node.FieldsOf[T]()
	rules[reflect.TypeFor[T]()] = &k
	return &k
}

// About returns the UUID that a message targets, "" = the message is not for this kind.
func (k *Resource[T]) About(m node.Msg) string {
	switch m := m.(type) {
	case Create[T]:
		return *k.Head(m.New).UUID
	case Update[T]:
		return *k.Head(m.Want).UUID
	case Delete[T]:
		return m.UUID
	default:
		return ""
	}
}

// Step decides what a message does to a resource; old is the current record, nil when there is none. It changes neither. A refusal is a
// *node.Error; the decision that comes with it holds only the start and error notices (N1). The store enforces unique keys and refuses
// duplicates with node.Exists.
func (k *Resource[T]) Step(env node.Env, at Around, old *T, m node.Msg) (Decision[T], error) {
	d, err := k.step(env, at, old, m)
	if d.Next != nil && k.Unique != nil {
		d.Unique = k.Unique(d.Next)
	}
	return d, err
}

func (k *Resource[T]) step(env node.Env, at Around, old *T, m node.Msg) (Decision[T], error) {
	s := stepping[T]{k, env, at, m.MsgName()}
	if old == nil {
		switch m.(type) {
		case Update[T], Delete[T]:
			return Decision[T]{}, s.refuse(node.NotFound, "%s %s could not be found.", k.Title, k.About(m))
		}
	}
	switch m := m.(type) {
	case Create[T]:
		return s.create(*m.New, old)
	case Update[T]:
		return s.update(old, m)
	case Delete[T]:
		if err := s.allowed(old, nil); err != nil {
			return s.refused("delete", old, err)
		}
		return Decision[T]{Next: old, Delete: true, Notices: s.tell("delete", old, node.End, old)}, nil
	default:
		return Decision[T]{}, s.refuse(node.Internal, "no rule for %s and message %T", k.Object, m)
	}
}

// oneOf returns the kind with its article, to start a sentence: "An allocation".
func (k *Resource[T]) oneOf() string {
	if strings.ContainsAny(k.Title[:1], "AEIOU") {
		return "An " + strings.ToLower(k.Title)
	}
	return "A " + strings.ToLower(k.Title)
}

// Refusal returns Ironic's error for a duplicate unique key.
func (k *Resource[T]) Refusal(op, key string) *node.Error {
	what, value, _ := strings.Cut(key, "/")
	text := k.Taken[what]
	for _, part := range strings.SplitN(value, "/", strings.Count(text, "%s")) {
		text = strings.Replace(text, "%s", part, 1)
	}
	return &node.Error{Op: op, Kind: node.Exists, Text: text}
}

// Stored is x as the store has it once it was written at rev.
func (k *Resource[T]) Stored(x *T, rev node.Rev) *T {
	y := *x
	h := k.Head(&y)
	if *h.Rev = rev; *h.Created == 0 {
		*h.Created = rev
	}
	return &y
}

// stepping is one Step under way.
type stepping[T any] struct {
	*Resource[T]
	env node.Env
	at  Around
	op  string
}

func (s *stepping[T]) create(want T, old *T) (Decision[T], error) {
	h := s.Head(&want) // start shows the resource to be created: created_at is null (spec notifications.md section 2)
	*h.CreatedAt, *h.UpdatedAt, *h.Rev, *h.Created = time.Time{}, time.Time{}, 0, 0
	if err := s.settled(&want); err != nil {
		return Decision[T]{}, err
	}
	if old != nil {
		return s.refused("create", &want, s.refuse(node.Exists, "%s with UUID %s already exists.", s.oneOf(), *h.UUID))
	}
	if err := s.allowed(nil, &want); err != nil {
		return s.refused("create", &want, err)
	}
	made := want
	*s.Head(&made).CreatedAt = s.env.Now
	return Decision[T]{Next: &made, Notices: s.tell("create", &want, node.End, &made)}, nil
}

func (s *stepping[T]) update(old *T, m Update[T]) (Decision[T], error) {
	h := s.Head(old)
	if rev := *s.Head(m.Want).Rev; rev != *h.Rev {
		return Decision[T]{}, s.refuse(node.Stale, "%s %s changed while the request was made: it is at revision %d, wanted %d. Read it and try again.", s.Title, *h.UUID, *h.Rev, rev)
	}
	wanted := *old
	for _, f := range m.Changed {
		if !s.fields.Copy(&wanted, m.Want, f) {
			return Decision[T]{}, s.refuse(node.Invalid, "Cannot patch /%s of %s %s: no such field that may be changed.", f, strings.ToLower(s.Title), *h.UUID)
		}
	}
	if err := s.settled(&wanted); err != nil {
		return Decision[T]{}, err
	}
	if err := s.allowed(old, &wanted); err != nil {
		return s.refused("update", &wanted, err)
	}
	stored := wanted
	if !reflect.DeepEqual(*old, wanted) {
		*s.Head(&stored).UpdatedAt = s.env.Now
	}
	d := Decision[T]{Next: &stored, Notices: s.tell("update", &wanted, node.End, &stored)}
	if s.Cascade != nil {
		d.Ports = s.Cascade(s.at, old, &stored, s.env.Now)
	}
	return d, nil
}

func (s *stepping[T]) settled(x *T) error {
	if s.Settle == nil {
		return nil
	}
	return s.signed(s.Settle(s.at, x))
}

func (s *stepping[T]) allowed(old, next *T) error {
	if s.Allow == nil {
		return nil
	}
	return s.signed(s.Allow(s.at, old, next))
}

// signed adds the operation and its target to a rule's refusal.
func (s *stepping[T]) signed(err error) error {
	var e *node.Error
	if !errors.As(err, &e) {
		return err
	}
	return s.refuse(e.Kind, "%s", e.Text)
}

// refused returns a refusal with the notices that Ironic sends for it: they show the requested resource (N1).
func (s *stepping[T]) refused(action string, x *T, err error) (Decision[T], error) {
	return Decision[T]{Notices: s.tell(action, x, node.Failure, x)}, err
}

// tell builds the notices of a change: the start notice carries first, and the end notice carries last.
func (s *stepping[T]) tell(action string, first *T, end node.Status, last *T) []node.Notice {
	n := node.Notice{Object: s.Object, Action: action, Status: node.Start, API: true, At: s.env.Now, Node: s.at.Node, Other: first, Request: s.env.Meta.RequestID}
	n.Requester = s.env.Meta.Requester
	e := n
	e.Status, e.Other = end, last
	return []node.Notice{n, e}
}

func (s *stepping[T]) refuse(kind node.Kind, format string, args ...any) error {
	e := &node.Error{Op: s.op, Kind: kind, Text: fmt.Sprintf(format, args...)}
	if s.at.Node != nil {
		e.Node = s.at.Node.UUID
	}
	return e
}

// no builds a rule's refusal.
func no(kind node.Kind, format string, args ...any) error {
	return &node.Error{Kind: kind, Text: fmt.Sprintf(format, args...)}
}
