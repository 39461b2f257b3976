// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package signouts

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/persistence/fact"
)

const (
	maxEnded = 64             // stamps in one user's record
	keep     = 24 * time.Hour // a record outlives its sessions by this, in case clocks differ
)

// Why a session has ended.
var (
	ErrSignedOut = errors.New("its user has signed out")
	ErrOtherData = errors.New("the data was restored or doubted after it began")
	ErrNoStamp   = errors.New("it began before the cluster's upgrade was finished")
)

// Stamp names one session as EXPIRY-USER-LINEAGE-RANDOM, so stamps sort by their expiry. It is no secret. Sessions that began below
// cluster version 8 have "".
type Stamp string

func (s Stamp) parts() (user, lineage string) {
	_, rest, _ := strings.Cut(string(s), "-")
	user, rest, _ = strings.Cut(rest, "-")
	lineage, _, _ = strings.Cut(rest, "-")
	return user, lineage
}

func expiry(at time.Time) string { return fmt.Sprintf("%012d", at.Unix()) }

func digest(v any) string {
	text, _ := json.Marshal(v) // names and lineages always encode
	return fmt.Sprintf("%.12x", sha256.Sum256(text))
}

// record holds the ended sessions of one user.
type record struct {
	Ended []Stamp // sorted
	UpTo  Stamp   `json:",omitzero"` // the last one for which there was no room; it and all that sort before it have ended
}

func (r *record) has(s Stamp) bool { return s <= r.UpTo || slices.Contains(r.Ended, s) }

// Registry stamps, judges and ends sessions. A nil one knows no stamps, and ends nothing.
type Registry struct {
	users   fact.Many[record]
	lineage func() apitoken.Lineage
}

// New returns the registry in a store.
func New(store apitoken.Store, lineage func() apitoken.Lineage) *Registry {
	return &Registry{users: fact.Many[record]{Store: store, Row: fact.SignOuts}, lineage: lineage}
}

// Stamp returns the stamp of a new session.
func (r *Registry) Stamp(user string, expires time.Time) Stamp {
	if r == nil {
		return ""
	}
	return Stamp(strings.Join([]string{expiry(expires), digest(user), digest(r.lineage()), rand.Text()}, "-"))
}

// Check returns why a session has ended, or nil. Older data may lack a sign-out, so a session ends with its lineage (L6).
func (r *Registry) Check(s Stamp) error {
	switch {
	case r == nil:
		return nil
	case s == "":
		return ErrNoStamp
	}

	user, lineage := s.parts()
	if now := r.lineage(); now != (apitoken.Lineage{}) && lineage != digest(now) { // it is zero until the log is judged
		return ErrOtherData
	}
	if rec := r.users.Find(user); rec != nil && rec.has(s) {
		return ErrSignedOut
	}
	return nil
}

// End commits the end of a session, and deletes the records whose sessions have all expired.
func (r *Registry) End(ctx context.Context, s Stamp) error {
	if goesOn := r != nil && r.Check(s) == nil; !goesOn {
		return nil
	}

	user, _ := s.parts()
	err := r.users.Update(ctx, user, func(rec *record, _ bool) (bool, error) {
		if rec.has(s) {
			return false, nil
		}
		rec.Ended = append(rec.Ended, s)
		slices.Sort(rec.Ended)
		if len(rec.Ended) > maxEnded {
			rec.UpTo, rec.Ended = rec.Ended[0], rec.Ended[1:]
		}
		return true, nil
	})
	if err != nil {
		return err
	}

	expired := Stamp(expiry(time.Now().Add(-keep)))
	_ = r.users.Sweep(ctx, func(_ string, rec *record) fact.Verdict { // the next sign-out tries again
		if slices.ContainsFunc(rec.Ended, func(s Stamp) bool { return s > expired }) {
			return fact.Keep
		}
		return fact.Remove
	})
	return nil
}
