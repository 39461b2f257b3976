// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package clusterkey

import (
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/hex"
	"sync"

	"ferrite/cluster"
	"ferrite/persistence/seal"
)

// Ring holds the cluster keys that the store knows, the one in use first. The keys of the gossip and of the routes between
// the NATS servers are derived from them.
type Ring struct {
	mu   sync.Mutex // guards below
	keys [][]byte
	news chan struct{} // holds 1
}

// Set replaces the keys.
func (r *Ring) Set(keys [][]byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.keys = keys
	if r.news == nil {
		r.news = make(chan struct{}, 1)
	}
}

// Get returns the keys.
func (r *Ring) Get() [][]byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.keys
}

// News receives a value after each Poke. It is nil before the first Set.
func (r *Ring) News() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.news
}

// Poke asks the reader of News to announce the keys again.
func (r *Ring) Poke() {
	r.mu.Lock()
	defer r.mu.Unlock()
	select {
	case r.news <- struct{}{}:
	default: // a lone conductor, or a signal is already pending
	}
}

// derived is a key for one purpose.
func derived(key []byte, purpose string, size int) []byte {
	out, _ := hkdf.Key(sha256.New, key, nil, purpose, size) // of a valid length: cannot fail
	return out
}

// GossipKeys derives the keys that encrypt gossip.
func GossipKeys(keys [][]byte) (out []cluster.Key, err error) {
	for _, k := range keys {
		finger, err := seal.Fingerprint(k)
		if err != nil {
			return nil, err
		}
		out = append(out, cluster.Key{ID: finger[:8], Secret: derived(k, "ferrite gossip v1", 32)})
	}
	return out, nil
}

// RouteSecrets derives the secrets with which the NATS servers authenticate each other.
func RouteSecrets(keys [][]byte) (out []string) {
	for _, k := range keys {
		out = append(out, hex.EncodeToString(derived(k, "ferrite nats routes v1", 24)))
	}
	return out
}
