// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Person is somebody for whom an issuer has vouched: a user of the company's sign-in, or a program with the issuer's token.
type Person struct {
	Issuer, Subject string
	Name            string    // for people to read; it may change, and need not be unique
	Matched         []string  // the key of each Grant whose claims the issuer has stated
	SignedIn        time.Time // when it stated them in a sign-in; zero for a program
}

// ID is unique among the persons of all issuers.
func (p *Person) ID() string { return p.Issuer + "#" + p.Subject }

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

// Grants say what the persons of issuers may do. A session remembers only which conditions its person has met, so a changed role or a
// removed grant applies at once.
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

// Match returns the value of Person.Matched. stated reports whether the issuer has given a claim that value.
func (gs *Grants) Match(issuer string, stated func(claim, value string) bool) (keys []string) {
	for _, g := range gs.List {
		met := g.issuer == issuer && len(g.claims) > 0
		for claim, value := range g.claims {
			met = met && stated(claim, value)
		}
		if met && !slices.Contains(keys, g.key) {
			keys = append(keys, g.key)
		}
	}
	return keys
}

// Blocks reports whether a person is on the list of blocked ones.
func (gs *Grants) Blocks(p *Person) bool {
	return slices.ContainsFunc(gs.Blocked, func(b string) bool { return b == p.Subject || strings.EqualFold(b, p.Name) || b == p.ID() })
}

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
