// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"
)

// Grant gives a role to those about whom an issuer states certain claims.
type Grant struct {
	Role    Role
	Project string // "" = the system scope

	issuer string
	claims map[string]string // all of them must be stated
	key    string
}

// NewGrant returns a grant. It keeps claims.
func NewGrant(issuer string, claims map[string]string, role Role, project string) Grant {
	digest := sha256.Sum256(fmt.Appendf(nil, "%q %q", issuer, claims)) // fmt sorts the keys
	return Grant{Role: role, Project: project, issuer: issuer, claims: claims, key: base64.RawURLEncoding.EncodeToString(digest[:9])}
}

// Grants say what the persons of issuers may do.
type Grants struct {
	List    []Grant
	Blocked []string // names, subjects or IDs of persons who get nothing
}

// Issuers returns the issuers that the grants name.
func (gs *Grants) Issuers() (all []string) {
	for _, g := range gs.List {
		if !slices.Contains(all, g.issuer) {
			all = append(all, g.issuer)
		}
	}
	return all
}

// Digest distinguishes grants that differ in their effect. It is "" if there are none.
func (gs *Grants) Digest() string {
	if len(gs.List) == 0 {
		return ""
	}
	text := fmt.Appendf(nil, "%q", slices.Sorted(slices.Values(gs.Blocked)))
	for _, g := range gs.List {
		text = fmt.Appendf(text, " %s %d %q", g.key, g.Role, g.Project)
	}
	digest := sha256.Sum256(text)
	return fmt.Sprintf("%x", digest[:6])
}

// Blocks reports whether a person is on the list of blocked ones.
func (gs *Grants) Blocks(p *Person) bool { return slices.ContainsFunc(gs.Blocked, p.Is) }

// Of returns a person's principal in a project, where a role of the system scope counts too. Without a project it is that of the
// system scope or, if the person has none, of the first project in the list.
func (gs *Grants) Of(p *Person, project string) Principal {
	own := gs.of(p)
	inSystem := slices.ContainsFunc(own, func(g Grant) bool { return g.Project == "" })
	if project == "" && !inSystem && len(own) > 0 {
		project = own[0].Project
	}
	who := Principal{System: project == "", Project: project}
	for _, g := range own {
		switch g.Project {
		case project:
			who.Role = max(who.Role, g.Role)
		case "":
			who.Role = max(who.Role, inProject[g.Role])
		}
	}
	return who
}

// Projects returns the projects in which a person has a role of its own.
func (gs *Grants) Projects(p *Person) []string {
	projects := []string{}
	for _, g := range gs.of(p) {
		if g.Project != "" && !slices.Contains(projects, g.Project) {
			projects = append(projects, g.Project)
		}
	}
	return projects
}

func (gs *Grants) of(p *Person) (own []Grant) {
	if gs.Blocks(p) {
		return nil
	}
	for _, g := range gs.List {
		if slices.Contains(p.Matched, g.key) {
			own = append(own, g)
		}
	}
	return own
}
