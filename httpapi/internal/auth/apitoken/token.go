// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package apitoken

import (
	"crypto/sha256"
	"crypto/subtle"
	"time"

	"ferrite/httpapi/policy"
	"ferrite/node"
)

// Lineage tells apart the histories that a log may have had. It changes whenever entries may have been lost, and revocations with them (L6).
type Lineage struct {
	Cluster   string   // a restore gives the cluster a new ID
	Recovered node.Rev `json:",omitzero"`
	Doubted   node.Rev `json:",omitzero"`
}

// Creator is the user whose rights limit a token. Exactly one field is set.
type Creator struct {
	User   string         `json:",omitzero"` // of htpasswd_file
	Person *policy.Person `json:",omitzero"` // of an issuer
}

// Is reports whether both are the same user.
func (c Creator) Is(other Creator) bool {
	if c.Person != nil && other.Person != nil {
		return c.Person.ID() == other.Person.ID()
	}
	return c.User != "" && c.User == other.User
}

// Token is the record of an API token.
type Token struct {
	Name    string
	ID      string // tells it from earlier tokens of the same name
	Digest  []byte // SHA-256 of its text, which is too random to be guessed
	Role    policy.Role
	Project string `json:",omitzero"` // "" = the system scope
	Creator Creator
	Lineage Lineage // in which it was created or confirmed

	CreatedAt  time.Time
	ExpiresAt  time.Time `json:",omitzero"` // zero = never
	LastUsed   time.Time `json:",omitzero"` // up to useResolution too early
	OrphanedAt time.Time `json:",omitzero"` // when its creator was found removed; a later user of that name may be somebody else
}

func digestOf(text string) []byte {
	sum := sha256.Sum256([]byte(text))
	return sum[:]
}

// Matches reports whether a text is this token.
func (t *Token) Matches(text string) bool {
	return subtle.ConstantTimeCompare(t.Digest, digestOf(text)) == 1
}

// Principal is the most that the token can do.
func (t *Token) Principal() policy.Principal {
	return policy.Principal{Role: t.Role, System: t.Project == "", Project: t.Project}
}

// Expired reports whether the token's time is up.
func (t *Token) Expired(now time.Time) bool { return !t.ExpiresAt.IsZero() && !now.Before(t.ExpiresAt) }

// keepEnded is how long an expired or orphaned token stays in the list, where it explains why a script has stopped working.
const keepEnded = 30 * 24 * time.Hour

func (t *Token) obsolete(now time.Time) bool {
	long := func(since time.Time) bool { return !since.IsZero() && now.Sub(since) > keepEnded }
	return long(t.ExpiresAt) || long(t.OrphanedAt)
}
