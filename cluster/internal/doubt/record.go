// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doubt

import (
	"context"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/fact"
)

// Kind is a kind of evidence.
type Kind string

// The kinds of evidence. They are stored, and the API shows them.
const (
	Copied   Kind = "copied"   // the data folder is a copy
	Rewound  Kind = "rewound"  // the log ends before a revision that this folder has seen
	Ahead    Kind = "ahead"    // another conductor has applied entries that the log lacks
	Downtime Kind = "downtime" // the conductor has not run for a long time
	Boot     Kind = "boot"     // a machine runs after a boot that the log does not know
)

// Evidence is one reason for doubt.
type Evidence struct {
	Kind      Kind
	Conductor string // that found it
	At        time.Time
	Text      string // a clause for operators
}

// maxEvidence bounds the record. The first reasons are kept.
const maxEvidence = 16

// Record is the value of persistence.DoubtKey.
type Record struct {
	Restarted, Down, Doubted node.Rev // see node.Trust

	RestartedAt time.Time `json:",omitzero"`
	LastRan     time.Time `json:",omitzero"` // the latest time at which a conductor with an original folder is known to have run

	Evidence []Evidence `json:",omitempty"` // of the open doubt; none = there is no doubt
	LiftedAt time.Time  `json:",omitzero"`  // of the doubt that was lifted last
	LiftedBy string     `json:",omitzero"`
}

// Open reports whether there is doubt.
func (r *Record) Open() bool { return len(r.Evidence) > 0 }

// Warning describes an open doubt to an operator; "" = there is none.
func (r *Record) Warning() string {
	if !r.Open() {
		return ""
	}
	return "the data folder may be older than the machines, so none is erased, deployed, reset or switched off by force: " + r.Evidence[0].Text +
		`. Run "ferrite doubt show" for the next step`
}

// with returns the record with the findings in news.
func (r Record) with(news *Record) *Record {
	r.Restarted, r.Down, r.Doubted = max(r.Restarted, news.Restarted), max(r.Down, news.Down), max(r.Doubted, news.Doubted)
	if !news.RestartedAt.IsZero() {
		r.RestartedAt = news.RestartedAt
	}
	if news.LastRan.After(r.LastRan) {
		r.LastRan = news.LastRan
	}
	r.Evidence = slices.Clone(r.Evidence)
	for _, e := range news.Evidence {
		known := slices.ContainsFunc(r.Evidence, func(x Evidence) bool { return x.Text == e.Text })
		if !known && len(r.Evidence) < maxEvidence {
			r.Evidence = append(r.Evidence, e)
		}
	}
	return &r
}

// Read returns the record as the local replica has it.
func Read(s persistence.Store) *Record {
	r, _ := recordIn(s).Get()
	return r
}

func recordIn(s persistence.Store) *fact.One[Record] {
	return &fact.One[Record]{Store: s, Key: fact.Doubt.Key()}
}

// Lift ends the open doubt, if there is one. The revisions stay, because the nodes still have to be compared with their machines.
func Lift(ctx context.Context, s persistence.Store, user string) error {
	return recordIn(s).Update(ctx, func(r *Record, _ bool) (bool, error) {
		wasOpen := r.Open()
		r.Evidence, r.LiftedAt, r.LiftedBy = nil, time.Now().UTC(), user
		return wasOpen, nil
	})
}
