// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package userfiles

import (
	"context"
	"errors"
	"log/slog"
	"reflect"
	"slices"
	"sync"
	"time"

	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/internal/sched/ctxtime"
	"ferrite/persistence/fact"
)

const (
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

	reports   fact.Many[report]
	mu        sync.Mutex           // guards awaySince
	awaySince map[string]time.Time // by conductor, as far as this process has seen
}

// witness is another conductor, with what its latest process has reported.
type witness struct {
	Peer
	reported bool
	report   report
}

// NewRegistry returns the registry of a conductor. It reads nothing yet.
func NewRegistry(c Cluster, files func() []File, missing func() []string) *Registry {
	return &Registry{Cluster: c, Files: files, Missing: missing, reports: fact.Many[report]{Store: c.Store, Row: fact.UserFiles}}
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
	last := r.reports.Find(peer.Name)
	if last == nil || !last.Started.Equal(peer.Started) {
		return witness{Peer: peer}
	}
	return witness{Peer: peer, reported: true, report: *last}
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
	needed := hasReader || r.reports.Find(r.Self()) != nil
	if self < 0 || !needed {
		return nil
	}

	next := report{Started: peers[self].Started, Files: map[string]summary{}, Missing: firstNames(r.Missing())}
	for _, file := range r.Files() {
		next.Files[file.Setting] = summarize(file, r.Keys())
	}
	return r.reports.Update(ctx, r.Self(), func(last *report, _ bool) (bool, error) {
		same := last.Started.Equal(next.Started) && slices.Equal(last.Missing, next.Missing) && reflect.DeepEqual(last.Files, next.Files)
		*last = next
		return !same, nil
	})
}

// forgetRemoved deletes the reports of conductors that were evicted, or that a restore has left behind.
func (r *Registry) forgetRemoved(ctx context.Context, peers []Peer) error {
	return r.reports.Sweep(ctx, func(name string, _ *report) fact.Verdict {
		if slices.ContainsFunc(peers, func(p Peer) bool { return p.Name == name }) {
			return fact.Keep
		}
		return fact.Remove
	})
}
