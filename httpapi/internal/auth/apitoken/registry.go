// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package apitoken

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/google/uuid"

	"ferrite/httpapi/tokentext"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/fact"
)

const (
	maxTokens     = 10_000 // a record has at most 4 KB, and usually 400 bytes
	maxPerCreator = 500
)

// Store is what a Registry needs of the log.
type Store interface {
	Get(k persistence.Key) (persistence.Record, bool)
	Scan(k persistence.Kind, prefix string, fn func(persistence.Record) bool)
	Commit(ctx context.Context, tx persistence.Tx) (node.Rev, error)
}

// Registry reads and changes the tokens.
type Registry struct {
	tokens  *fact.Many[Token]
	lineage func() Lineage
	uses    uses
}

// NewRegistry returns the registry in a store. It reads nothing yet.
func NewRegistry(store Store, lineage func() Lineage) *Registry {
	tokens := &fact.Many[Token]{Store: store, Row: fact.APITokens}
	return &Registry{tokens: tokens, lineage: lineage, uses: uses{wake: make(chan struct{}, 1)}}
}

// Find returns a token, or nil. The caller must not change it.
func (r *Registry) Find(name string) *Token { return r.tokens.Find(name) }

// List returns the tokens by name. The caller must not change them.
func (r *Registry) List() []*Token { return r.tokens.List() }

// Unconfirmed reports whether a token may have been revoked in entries that the log has lost.
func (r *Registry) Unconfirmed(t *Token) bool { return t.Lineage != r.lineage() }

// Create stores a token with the name, role, project, creator and expiry of t, and returns its record and its text.
func (r *Registry) Create(ctx context.Context, t Token) (*Token, string, error) {
	if err := checkRoom(r.List(), t.Creator); err != nil {
		return nil, "", err
	}
	text := tokentext.New(t.Name)
	t.ID, t.Digest, t.Lineage, t.CreatedAt = uuid.NewString(), digestOf(text), r.lineage(), time.Now().UTC().Truncate(time.Second)
	err := r.tokens.Update(ctx, t.Name, func(stored *Token, found bool) (bool, error) {
		if found {
			return false, refuse(node.Exists, "A token named %s exists already: choose another name, or revoke that token first.", t.Name)
		}
		*stored = t
		return true, nil
	})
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
	return r.tokens.Sweep(ctx, func(_ string, now *Token) fact.Verdict {
		if now.ID == t.ID {
			return fact.Remove
		}
		return fact.Keep
	})
}

// Confirm lets a token work again after a restore, or after its creator was away.
func (r *Registry) Confirm(ctx context.Context, t *Token) error {
	return r.tokens.Sweep(ctx, func(_ string, now *Token) fact.Verdict {
		if now.ID != t.ID {
			return fact.Keep
		}
		now.Lineage, now.OrphanedAt = r.lineage(), time.Time{}
		return fact.Write
	})
}

// Renew replaces what the tokens of a person hold of that person. It leaves those that rely on one of the undecided grants, about which
// the new sign-in says nothing.
func (r *Registry) Renew(ctx context.Context, creator Creator, undecided ...string) error {
	isUndecided := func(key string) bool { return slices.Contains(undecided, key) }
	return r.tokens.Sweep(ctx, func(_ string, t *Token) fact.Verdict {
		if !t.Creator.Is(creator) || reflect.DeepEqual(t.Creator, creator) {
			return fact.Keep
		}
		if slices.ContainsFunc(t.Creator.Person.Matched, isUndecided) {
			return fact.Keep
		}
		t.Creator = creator
		return fact.Write
	})
}

func refuse(k node.Kind, format string, args ...any) error {
	return &node.Error{Op: "token", Kind: k, Text: fmt.Sprintf(format, args...)}
}
