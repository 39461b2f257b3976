// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package people

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"time"

	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/httpapi/policy"
	"ferrite/persistence/fact"
)

const (
	maxRecords     = 10_000
	maxRecordBytes = 32 << 10 // a record usually has 500 bytes
	// maxSkew is how far the clocks of two conductors may differ before the order of sign-ins is lost.
	maxSkew = time.Hour
)

// ErrNoRoom says that a sign-in was not recorded, because there are too many records or this one is too large.
var ErrNoRoom = errors.New("the records of persons are at their limit in number or size")

// Record is a person as of the newest sign-in.
type Record struct {
	Issuer, Subject string
	Name            string
	Aliases         policy.Aliases // with those of earlier sign-ins
	Claims          policy.Claims
	SignedIn        time.Time
	Lineage         apitoken.Lineage // in which that sign-in was recorded
}

// Person returns what a credential needs to refer to the record.
func (rec *Record) Person() *policy.Person {
	return &policy.Person{Issuer: rec.Issuer, Subject: rec.Subject, Name: rec.Name, Aliases: rec.Aliases}
}

// nameOf uses a digest, because an ID may be long and have any character.
func nameOf(id string) string {
	digest := sha256.Sum256([]byte(id))
	return hex.EncodeToString(digest[:16])
}

// Find returns the record of a policy.Person.ID, or nil. The caller must not change it.
func (r *Registry) Find(id string) *Record { return r.persons.Find(nameOf(id)) }

// List returns all records. The caller must not change them.
func (r *Registry) List() []*Record { return r.persons.List() }

// SignIn is a new statement of an issuer about a person.
type SignIn struct {
	Record
	HasRole bool
}

// Store records a sign-in. If the log does not take it now, Run tries again, because it may have taken rights away.
func (r *Registry) Store(ctx context.Context, s SignIn) error {
	err := r.write(ctx, s, false)
	if err != nil && !errors.Is(err, ErrNoRoom) {
		r.late.add(s)
	}
	return err
}

func (r *Registry) write(ctx context.Context, s SignIn, late bool) error {
	err := r.persons.Update(ctx, nameOf(s.Person().ID()), func(rec *Record, found bool) (bool, error) {
		old := *rec
		*rec = s.Record
		rec.Lineage = r.lineage()
		if !found {
			return true, r.checkRoom(s)
		}

		rec.inherit(&old)
		return !late || old.SignedIn.Before(s.SignedIn), nil
	})
	if errors.Is(err, fact.ErrTooLarge) {
		return ErrNoRoom
	}
	return err
}

// checkRoom keeps half of the places for persons with a role: at a public issuer, anybody can sign in. Those without one get a record
// too, because it ends the rights of their sessions and tokens from before there were records.
func (r *Registry) checkRoom(s SignIn) error {
	limit := maxRecords
	if !s.HasRole {
		limit /= 2
	}
	if len(r.List()) >= limit {
		return ErrNoRoom
	}
	return nil
}

// inherit adds what stays true of the sign-in before.
func (rec *Record) inherit(old *Record) {
	rec.Aliases = rec.Aliases.With(old.Aliases)
	rec.Claims = rec.Claims.After(old.Claims, old.SignedIn)
	// The record rules only those sessions that are not newer, so a conductor with a slow clock must not turn it back.
	if ahead := old.SignedIn.Sub(rec.SignedIn); ahead > 0 && ahead < maxSkew {
		rec.SignedIn = old.SignedIn
	}
}
