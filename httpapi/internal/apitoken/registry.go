// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package apitoken

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"ferrite/internal/tokentext"
	"ferrite/node"
	"ferrite/persistence"
)

const (
	maxTokens     = 10_000 // a record has at most 4 KB, and usually 400 bytes
	maxPerCreator = 500
	maxBatch      = 100 // records in one entry
)

// Store is what a Registry needs of the log.
type Store interface {
	Get(k persistence.Key) (persistence.Record, bool)
	Scan(k persistence.Kind, prefix string, fn func(persistence.Record) bool)
	Commit(ctx context.Context, tx persistence.Tx) (node.Rev, error)
}

// Registry reads and changes the tokens.
type Registry struct {
	store   Store
	lineage func() Lineage
	decoded sync.Map // by name: *entry
	uses    uses
}

// entry is a record as it was decoded.
type entry struct {
	rev   node.Rev
	token *Token
}

// NewRegistry returns the registry in a store. It reads nothing yet.
func NewRegistry(store Store, lineage func() Lineage) *Registry {
	return &Registry{store: store, lineage: lineage, uses: uses{wake: make(chan struct{}, 1)}}
}

func keyOf(name string) persistence.Key {
	return persistence.Key{Kind: persistence.KindSetting, ID: persistence.APITokenPrefix + name}
}

func (r *Registry) decode(stored persistence.Record) *entry {
	name := stored.ID[len(persistence.APITokenPrefix):]
	if known, ok := r.decoded.Load(name); ok && known.(*entry).rev == stored.Rev {
		return known.(*entry)
	}
	e := &entry{stored.Rev, &Token{Name: name}}
	value, _ := stored.Value.([]byte)
	_ = json.Unmarshal(value, e.token) // the store has verified the bytes; a token without a digest matches no text
	r.decoded.Store(name, e)
	return e
}

// Find returns a token, or nil. The caller must not change it.
func (r *Registry) Find(name string) *Token {
	if stored, ok := r.store.Get(keyOf(name)); ok {
		return r.decode(stored).token
	}
	return nil
}

func (r *Registry) entries() (all []*entry) {
	r.store.Scan(persistence.KindSetting, persistence.APITokenPrefix, func(stored persistence.Record) bool {
		all = append(all, r.decode(stored))
		return true
	})
	return all
}

// List returns the tokens by name. The caller must not change them.
func (r *Registry) List() (all []*Token) {
	for _, e := range r.entries() {
		all = append(all, e.token)
	}
	return all
}

// Unconfirmed reports whether a token may have been revoked in entries that the log has lost.
func (r *Registry) Unconfirmed(t *Token) bool { return t.Lineage != r.lineage() }

// Create stores a token with the name, role, project, creator and expiry of t, and returns its record and its text.
func (r *Registry) Create(ctx context.Context, t Token) (*Token, string, error) {
	if err := checkRoom(r.List(), t.Creator); err != nil {
		return nil, "", err
	}
	text := tokentext.New(t.Name)
	t.ID, t.Digest, t.Lineage, t.CreatedAt = uuid.NewString(), digestOf(text), r.lineage(), time.Now().UTC().Truncate(time.Second)
	_, err := r.store.Commit(ctx, persistence.Tx{If: []persistence.Cond{{Key: keyOf(t.Name)}}, Put: []persistence.Put{put(&t)}})
	if errors.As(err, new(*persistence.Conflict)) {
		err = refuse(node.Exists, "A token named %s exists already: choose another name, or revoke that token first.", t.Name)
	}
	if err != nil {
		return nil, "", err
	}
	return &t, text, nil
}

func checkRoom(all []*Token, creator Creator) error {
	if len(all) >= maxTokens {
		return refuse(node.Conflict, "The cluster has %d tokens, which is the most that it keeps: revoke some.", len(all))
	}
	own := slices.DeleteFunc(all, func(t *Token) bool { return !t.Creator.Is(creator) })
	if len(own) >= maxPerCreator {
		return refuse(node.Conflict, "You have %d tokens, which is the most for one user: revoke some.", len(own))
	}
	return nil
}

// Revoke deletes a token, if it still exists.
func (r *Registry) Revoke(ctx context.Context, t *Token) error {
	return r.update(ctx, func(now *Token) change {
		if now.ID == t.ID {
			return remove
		}
		return keep
	})
}

// Confirm lets a token work again after a restore, or after its creator was away.
func (r *Registry) Confirm(ctx context.Context, t *Token) error {
	return r.update(ctx, func(now *Token) change {
		if now.ID != t.ID {
			return keep
		}
		now.Lineage, now.OrphanedAt = r.lineage(), time.Time{}
		return write
	})
}

// Renew replaces what the tokens of a person hold of that person. It leaves those that rely on one of the undecided grants, about which
// the new sign-in says nothing.
func (r *Registry) Renew(ctx context.Context, creator Creator, undecided ...string) error {
	isUndecided := func(key string) bool { return slices.Contains(undecided, key) }
	return r.update(ctx, func(t *Token) change {
		if !t.Creator.Is(creator) || reflect.DeepEqual(t.Creator, creator) {
			return keep
		}
		if slices.ContainsFunc(t.Creator.Person.Matched, isUndecided) {
			return keep
		}
		t.Creator = creator
		return write
	})
}

// change is what an update does with one record.
type change int

const (
	keep change = iota
	write
	remove
)

// update commits what decide makes of a copy of each token. After a conflict it asks again about the tokens that are left.
func (r *Registry) update(ctx context.Context, decide func(*Token) change) error {
	for done := ""; ; {
		tx, last := r.nextBatch(done, decide)
		if len(tx.If) == 0 {
			return nil
		}
		switch _, err := r.store.Commit(ctx, tx); {
		case err == nil:
			done = last
		case !errors.As(err, new(*persistence.Conflict)) || ctx.Err() != nil: // a conflict brings the replica up to date
			return err
		}
	}
}

// nextBatch returns the changes of the first tokens whose names follow after, and the last of these names.
func (r *Registry) nextBatch(after string, decide func(*Token) change) (tx persistence.Tx, last string) {
	for _, e := range r.entries() {
		t := *e.token
		if t.Name <= after || len(tx.If) == maxBatch {
			continue
		}
		switch decide(&t) {
		case keep:
			continue
		case write:
			tx.Put = append(tx.Put, put(&t))
		case remove:
			tx.Del = append(tx.Del, keyOf(t.Name))
		}
		tx.If, last = append(tx.If, persistence.Cond{Key: keyOf(t.Name), Rev: e.rev}), t.Name
	}
	return tx, last
}

func put(t *Token) persistence.Put {
	value, _ := json.Marshal(t) // its times are bounded, and the rest always encodes
	return persistence.Put{Key: keyOf(t.Name), Value: value}
}

func refuse(k node.Kind, format string, args ...any) error {
	return &node.Error{Op: "token", Kind: k, Text: fmt.Sprintf(format, args...)}
}
