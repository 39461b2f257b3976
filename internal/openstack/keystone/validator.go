// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package keystone

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"strings"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/sync/singleflight"

	"ferrite/internal/openstack"
)

// ErrInvalid means that a token is unknown, revoked or expired.
var ErrInvalid = errors.New("the token is not valid")

const (
	maxCached      = 10_000           // valid tokens, and as many rejected ones
	maxCachedRules = 16 << 10         // bytes; a token with more access rules is validated for every request
	maxCalls       = 16               // validations at a time
	maxSignIns     = 4                // of users, at a time
	maxToken       = 4096             // bytes
	rejectedFor    = 10 * time.Second // short: a Keystone replica may not know a new token yet

	maxConnections = maxCalls + maxSignIns + 1 // the last one is for the validator's own sign-in
)

// Token is a valid token.
type Token struct {
	openstack.Token
	ServiceDomain bool        // the project is in the same domain as the validator's own
	Rules         AccessRules // they replace the embedded list
}

type digest = [sha256.Size]byte

type cached struct {
	token Token
	until time.Time
}

// Validator validates tokens.
type Validator struct {
	cfg      Config
	keystone *openstack.Service
	signIns  chan struct{} // of users, under way
	now      func() time.Time

	// The caches are separate so that a flood of bad tokens cannot evict the good ones.
	valid    *lru.Cache[digest, cached]
	rejected *lru.Cache[digest, time.Time]
	flights  singleflight.Group
}

// NewValidator returns a validator. It contacts Keystone only when it gets a token.
func NewValidator(cfg Config) (*Validator, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	keystone, err := openstack.New(openstack.Identity, cfg.account())
	if err != nil {
		return nil, err
	}
	v := &Validator{cfg: cfg, keystone: keystone, now: time.Now, signIns: make(chan struct{}, maxSignIns)}
	v.valid, _ = lru.New[digest, cached](maxCached) // fails only for a size below 1
	v.rejected, _ = lru.New[digest, time.Time](maxCached)
	return v, nil
}

// URL returns the address at which clients get tokens.
func (v *Validator) URL() string { return cmp.Or(v.cfg.PublicURL, v.cfg.AuthURL) }

// Close closes idle connections.
func (v *Validator) Close() { v.keystone.Close() }

// Validate returns what a token stands for. Concurrent calls with the same token share one request.
func (v *Validator) Validate(text string) (Token, error) {
	if text == "" || len(text) > maxToken || strings.ContainsFunc(text, func(c rune) bool { return c <= ' ' || c > '~' }) {
		return Token{}, ErrInvalid
	}
	key := sha256.Sum256([]byte(text))
	got, err, _ := v.flights.Do(string(key[:]), func() (any, error) { return v.lookUp(key, text) })
	t, _ := got.(Token)
	if err == nil && !v.now().Before(t.Expires) {
		return Token{}, ErrInvalid
	}
	return t, err
}

// lookUp answers from the caches, or asks Keystone and fills them.
func (v *Validator) lookUp(key digest, text string) (Token, error) {
	now := v.now()
	if c, ok := v.valid.Get(key); ok && now.Before(c.until) {
		return c.token, nil
	}
	if until, ok := v.rejected.Get(key); ok && now.Before(until) {
		return Token{}, ErrInvalid
	}
	t, err := v.ask(text)
	switch {
	case err == nil && t.Rules.size() <= maxCachedRules:
		v.valid.Add(key, cached{t, now.Add(v.cfg.CacheTime)})
	case errors.Is(err, ErrInvalid):
		v.rejected.Add(key, now.Add(min(rejectedFor, v.cfg.CacheTime)))
	}
	return t, err
}
