// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package userfiles

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"ferrite/httpapi/internal/apitoken"
	"ferrite/internal/ctxtime"
	"ferrite/persistence"
)

const (
	keyPrefix      = "user-files/"
	reportInterval = 5 * time.Second
	commitTimeout  = 10 * time.Second
)

// Peer is a registered conductor that may have local users.
type Peer struct {
	Name    string
	Started time.Time // when its latest process registered
	Present bool      // it runs and reaches the log, so it can keep its report current
}

// Cluster is what a Registry needs of its conductor.
type Cluster struct {
	Store apitoken.Store
	Self  func() string
	Peers func() []Peer // this conductor included
	Keys  func() [][]byte
}

// Registry writes this conductor's report and reads those of the others.
type Registry struct {
	Cluster
	Files   func() []File
	Missing func() []string // creators of API tokens whom this conductor's htpasswd_file lacks

	mu        sync.Mutex           // guards awaySince
	awaySince map[string]time.Time // by conductor, as far as this process has seen
}

// witness is another conductor, with what its latest process has reported.
type witness struct {
	Peer
	reported bool
	report   report
}

func keyOf(conductor string) persistence.Key {
	return persistence.Key{Kind: persistence.KindSetting, ID: keyPrefix + conductor}
}

func (r *Registry) others() (all []witness) {
	for _, peer := range r.Peers() {
		if peer.Name != r.Self() {
			all = append(all, r.hear(peer))
		}
	}
	return all
}

func (r *Registry) hear(peer Peer) witness {
	stored, _ := r.Store.Get(keyOf(peer.Name))
	text, _ := stored.Value.([]byte)
	var last report
	if json.Unmarshal(text, &last) != nil || !last.Started.Equal(peer.Started) {
		return witness{Peer: peer}
	}
	return witness{Peer: peer, reported: true, report: last}
}

// Run keeps this conductor's report current until ctx ends. While nothing changes, it commits nothing.
func (r *Registry) Run(ctx context.Context, log *slog.Logger) {
	for {
		if err := r.round(ctx); err != nil { // the store reports why it takes no writes
			log.Debug("the report of this conductor's users was not updated", "error", err)
		}
		if !ctxtime.Sleep(ctx, ctxtime.ToBeat(reportInterval)) {
			return
		}
	}
}

func (r *Registry) round(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()

	peers := r.Peers()
	r.noteAbsences(peers)
	return errors.Join(r.write(ctx, peers), r.forgetRemoved(ctx, peers))
}

func (r *Registry) write(ctx context.Context, peers []Peer) error {
	self := slices.IndexFunc(peers, func(p Peer) bool { return p.Name == r.Self() })
	hasReader := slices.ContainsFunc(peers, func(p Peer) bool { return p.Present && p.Name != r.Self() })
	key := keyOf(r.Self())
	stored, exists := r.Store.Get(key)
	needed := hasReader || exists
	if self < 0 || !needed {
		return nil
	}

	next := report{Started: peers[self].Started, Files: map[string]summary{}, Missing: firstNames(r.Missing())}
	for _, file := range r.Files() {
		next.Files[file.Setting] = summarize(file, r.Keys())
	}
	text, _ := json.Marshal(next) // its time was decoded from JSON, and the rest always encodes
	old, _ := stored.Value.([]byte)
	if bytes.Equal(old, text) {
		return nil
	}

	_, err := r.Store.Commit(ctx, persistence.Tx{
		If:  []persistence.Cond{{Key: key, Rev: stored.Rev}},
		Put: []persistence.Put{{Key: key, Value: text}},
	})
	return err
}

// forgetRemoved deletes the reports of conductors that were evicted, or that a restore has left behind.
func (r *Registry) forgetRemoved(ctx context.Context, peers []Peer) error {
	var tx persistence.Tx
	r.Store.Scan(persistence.KindSetting, keyPrefix, func(stored persistence.Record) bool {
		if !slices.ContainsFunc(peers, func(p Peer) bool { return keyOf(p.Name) == stored.Key }) {
			tx.If = append(tx.If, persistence.Cond{Key: stored.Key, Rev: stored.Rev})
			tx.Del = append(tx.Del, stored.Key)
		}
		return true
	})
	if len(tx.Del) == 0 {
		return nil
	}

	_, err := r.Store.Commit(ctx, tx)
	return err
}
