// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"slices"
	"strings"
	"time"
)

// Person is what a credential holds of somebody for whom an issuer has vouched: a user of the company's sign-in, or a program with
// the issuer's token. Release 0.4.0 reads it from sessions, API tokens and jobs.
type Person struct {
	Issuer, Subject string
	Name            string // for people to read; it may change, and need not be unique

	// Matched has the key of each Grant whose claims the issuer has stated. It is a copy, for where the person's record cannot serve (A9).
	Matched  []string
	SignedIn time.Time // when the issuer stated them in a sign-in; zero for a program, and for an API token without a copy

	Aliases Aliases `json:",omitzero"`
	Manner  Claims  `json:",omitzero"` // those of MannerClaims; a session keeps its own
}

// MannerClaims describe how somebody has signed in, and at which client. A later sign-in with a second factor must not raise the rights
// of a session that had none.
var MannerClaims = []string{"acr", "amr", "aud", "azp"}

// ID is unique among the persons of all issuers.
func (p *Person) ID() string { return p.Issuer + "#" + p.Subject }

// Is reports whether a name, a subject or an ID is this person's.
func (p *Person) Is(user string) bool {
	isID := user == p.Subject || user == p.ID()
	return isID || strings.EqualFold(user, p.Name) || p.Aliases.Has(user)
}

// Aliases are the ways in which an issuer refers to one person. They serve to find a block, and never give a right: users can often
// choose their names.
type Aliases struct {
	IDs   []string `json:",omitzero"` // like Person.ID
	Names []string `json:",omitzero"`
}

// maxAliases bounds the IDs, and the names, of one person.
const maxAliases = 8

// Has reports whether a text is one of the names or IDs, or the subject in an ID.
func (a Aliases) Has(user string) bool {
	isName := func(name string) bool { return strings.EqualFold(name, user) }
	isID := func(id string) bool {
		_, subject, _ := strings.Cut(id, "#")
		return user == id || user == subject
	}
	return slices.ContainsFunc(a.Names, isName) || slices.ContainsFunc(a.IDs, isID)
}

// With adds older aliases, as far as there is room.
func (a Aliases) With(older Aliases) Aliases {
	return Aliases{IDs: firstDistinct(a.IDs, older.IDs), Names: firstDistinct(a.Names, older.Names)}
}

// Plus adds further aliases, without a bound.
func (a Aliases) Plus(more Aliases) Aliases {
	return Aliases{IDs: distinct(slices.Concat(a.IDs, more.IDs)), Names: distinct(slices.Concat(a.Names, more.Names))}
}

func firstDistinct(newer, older []string) (kept []string) {
	for _, text := range slices.Concat(newer, older) {
		if len(kept) < maxAliases && !slices.Contains(kept, text) {
			kept = append(kept, text)
		}
	}
	return kept
}

// Block takes all rights from a person.
type Block struct {
	User    string  // a name, a subject or an ID, as an admin has given it
	Aliases Aliases `json:",omitzero"` // of the persons who were that user then, so that a new name does not escape
	By      string
	At      time.Time
}

// Covers reports whether the block applies to a person. The names among its aliases count only for a stranger, which is an issuer's token
// that leads to no record. Otherwise, a user who took a colleague's name before being blocked would lock that colleague out.
func (b *Block) Covers(p *Person, stranger bool) bool {
	if p.Is(b.User) || slices.ContainsFunc(b.Aliases.IDs, p.Is) {
		return true
	}
	return stranger && slices.ContainsFunc(b.Aliases.Names, p.Is)
}
