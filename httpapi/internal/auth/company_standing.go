// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"maps"
	"strings"
	"time"

	"ferrite/httpapi/internal/auth/people"
	"ferrite/httpapi/policy"
)

// credential is a kind of credential that a person can have.
type credential int

const (
	session credential = iota
	apiToken
	issuersToken
)

// kindOf distinguishes the two credentials that an Identity can hold.
func kindOf(p *policy.Person) credential {
	if p.SignedIn.IsZero() {
		return issuersToken
	}
	return session
}

// standing is the holder of one credential, as the newest sign-in and today's rules have it (A9).
type standing struct {
	policy.Person // with Matched and SignedIn as of that sign-in

	kind        credential
	grants      policy.Grants
	groupsClaim string
	claims      policy.Claims // nil = only the credential's copy is known
	block       *policy.Block // nil = none; one of the file has no time
	held        bool          // a session from before a restore or doubt
	systemOnly  bool          // a session of the system scope, for which no role in a project counts
}

// standingOf judges a credential by the local replica. c may be nil, when a conductor lacks the settings of the others.
//
// The newest statement counts. That is the record, unless the sign-in did not reach it: one without a quorum, or at release 0.4.0. An
// issuer's token is a statement of its own, often with other claims than a sign-in has, so only blocks apply to it.
func (c *Company) standingOf(p *policy.Person, kind credential) *standing {
	s := &standing{Person: *p, kind: kind}
	if c == nil {
		return s
	}
	s.grants, s.groupsClaim = c.grants.get(), c.client.GroupsClaim
	record := c.recordOf(p, kind)
	if record != nil {
		s.Aliases = p.Aliases.Plus(record.Aliases)
	}
	s.block = c.blockOf(s, kind == issuersToken && record == nil)
	s.held = kind == session && c.people.Held(record)
	if kind == issuersToken || record == nil || record.SignedIn.Before(p.SignedIn) {
		return s
	}

	// What the newest sign-in has left unknown counts as it was before, for as long as it would have without that sign-in.
	lasts := c.client.SessionLifetime
	if kind == apiToken {
		lasts = c.client.TokenGrace
	}
	oldest, earlier := time.Now().Add(-lasts), p.Matched
	if !p.SignedIn.After(oldest) {
		earlier = nil
	}
	s.claims = record.Claims.Since(oldest)
	maps.Copy(s.claims, p.Manner)
	s.Matched = s.grants.Match(p.Issuer, s.claims, earlier)
	s.SignedIn = record.SignedIn
	return s
}

// recordOf returns a person's record, or nil. An issuer's token may have the subject of the sign-in among its aliases.
func (c *Company) recordOf(p *policy.Person, kind credential) *people.Record {
	if kind != issuersToken {
		return c.people.Find(p.ID())
	}
	for _, id := range p.Aliases.IDs {
		if record := c.people.Find(id); record != nil {
			return record
		}
	}
	return nil
}

// blockOf returns a block of the log or of the file that applies, or nil. stranger is as for policy.Block.Covers.
func (c *Company) blockOf(s *standing, stranger bool) *policy.Block {
	blocks := c.people.Blocks()
	for i := range blocks {
		if blocks[i].Covers(&s.Person, stranger) {
			return &blocks[i]
		}
	}
	for _, user := range s.grants.Blocked {
		block := policy.Block{User: user}
		if stranger && strings.Contains(user, "#") { // only the record of that ID knows its other forms
			if record := c.people.Find(user); record != nil {
				block.Aliases = record.Aliases
			}
		}
		if block.Covers(&s.Person, stranger) {
			return new(block)
		}
	}
	return nil
}

// rights returns what the person may do in a project, as policy.Grants.Of does.
func (s *standing) rights(project string) policy.Principal {
	if s.block != nil || s.held {
		return policy.Principal{System: project == "", Project: project}
	}

	who := s.grants.Of(&s.Person, project)
	if s.systemOnly && !who.System {
		return policy.Principal{System: true}
	}
	return who
}

// caller describes the sender of a credential that holds p.
func (s *standing) caller(p *policy.Person, project string, expires time.Time) Caller {
	who := s.rights(project)
	return Caller{
		Principal: who, User: personPrefix + p.Name, UserID: p.ID(), Project: who.Project, Expires: expires, Via: Identity{Person: p, Project: who.Project},
	}
}
