// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/httpapi/internal/auth/people"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/sso"
	"ferrite/httpapi/tokentext"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

const maxUser = 1024 // bytes of a name or an ID in a block

// PersonView is the record of a person as the API shows it.
type PersonView struct {
	User       string    `json:"user"`
	UserID     string    `json:"user_id"`
	Names      []string  `json:"names"`
	Role       *string   `json:"role"`    // in the widest scope; nil = none
	Project    *string   `json:"project"` // of that role; nil = the system scope
	Blocked    bool      `json:"blocked"`
	Problem    *string   `json:"problem"` // why there is no role, or why it may be too low
	SignedInAt time.Time `json:"signed_in_at"`
}

// BlockView is a block as the API shows it.
type BlockView struct {
	User      string    `json:"user"` // as it was given
	UserIDs   []string  `json:"user_ids"`
	Names     []string  `json:"names"`
	BlockedBy string    `json:"blocked_by"`
	BlockedAt time.Time `json:"blocked_at"`
}

// BlockChange is the answer to a block and to its end.
type BlockChange struct {
	Block  BlockView    `json:"block"`
	People []PersonView `json:"people"` // the records to which it applies or applied, as they are now
}

// BlocksView says who is blocked, and whether that can be relied on.
type BlocksView struct {
	Blocks      []BlockView `json:"blocks"`
	Unconfirmed bool        `json:"unconfirmed"` // blocks may have been lost in a restore
	Rules       []RulesView `json:"rules"`       // of each living conductor
}

// RulesView identifies the oidc.roles_file of one conductor.
type RulesView struct {
	Conductor string  `json:"conductor"`
	Digest    *string `json:"digest"` // "" = the file cannot be used; nil = the conductor has no issuer
}

func (c *Company) view(record *people.Record) PersonView {
	s := c.standingOf(record.Person(), apiToken)
	who := s.rights("")
	v := PersonView{
		User: personPrefix + s.Name, UserID: s.ID(), Names: append([]string{}, record.Aliases.Names...), Blocked: s.block != nil, SignedInAt: record.SignedIn,
	}
	if who.Role == policy.None {
		v.Problem = new(s.whyNoRole(""))
		return v
	}
	v.Role, v.Project, v.Problem = new(who.Role.Label()), unlessZero(who.Project), unlessZero(s.warning(""))
	return v
}

func (c *Company) views(wanted func(*policy.Person) bool) []PersonView {
	views := []PersonView{}
	for _, record := range c.people.List() {
		if wanted(record.Person()) {
			views = append(views, c.view(record))
		}
	}
	slices.SortFunc(views, func(a, b PersonView) int { return cmp.Or(cmp.Compare(a.User, b.User), cmp.Compare(a.UserID, b.UserID)) })
	return views
}

// People returns all persons who have a record, by name.
func (c *Company) People() []PersonView { return c.views(func(*policy.Person) bool { return true }) }

func blockView(b policy.Block) BlockView {
	return BlockView{User: b.User, UserIDs: append([]string{}, b.Aliases.IDs...), Names: append([]string{}, b.Aliases.Names...), BlockedBy: b.By, BlockedAt: b.At}
}

func (c *Company) change(b policy.Block) BlockChange {
	return BlockChange{blockView(b), c.views(func(p *policy.Person) bool { return b.Covers(p, false) })}
}

// Blocks returns the blocks of the log, and the rules of some conductors.
func (c *Company) Blocks(conductors []string) BlocksView {
	v := BlocksView{Blocks: []BlockView{}, Unconfirmed: c.people.Unconfirmed(), Rules: []RulesView{}}
	for _, b := range c.people.Blocks() {
		v.Blocks = append(v.Blocks, blockView(b))
	}
	for _, name := range conductors {
		rules := RulesView{Conductor: name}
		if digest, ok := c.people.Digests()[name]; ok {
			rules.Digest = &digest
		}
		v.Rules = append(v.Rules, rules)
	}
	return v
}

// Block takes all rights from a person, who is given by a name, a subject, an ID, or a whole session or token of an issuer.
func (c *Company) Block(ctx context.Context, user, by string) (BlockChange, error) {
	b, err := c.blockFor(ctx, strings.TrimSpace(user))
	if err != nil {
		return BlockChange{}, err
	}
	b.By, b.At = by, time.Now().UTC().Truncate(time.Second)
	named := b // the aliases of one record must not draw further persons in
	for _, record := range c.people.List() {
		if named.Covers(record.Person(), false) {
			b.Aliases = b.Aliases.Plus(record.Aliases)
		}
	}
	for _, t := range c.tokens.List() { // one who last signed in at release 0.4.0 has no record
		if p := t.Creator.Person; p != nil && named.Covers(p, false) {
			b.Aliases = b.Aliases.Plus(policy.Aliases{IDs: []string{p.ID()}})
		}
	}
	if err := c.people.Block(ctx, b); err != nil {
		return BlockChange{}, err
	}
	return c.change(b), nil
}

// blockFor returns a block that names a user, and never holds a credential.
func (c *Company) blockFor(ctx context.Context, user string) (policy.Block, error) {
	switch {
	case strings.HasPrefix(user, tokentext.SessionPrefix):
		p := c.unsealSession(user).Person
		if p == nil {
			return policy.Block{}, refuse(node.Invalid, "The session is incomplete, has expired, or is not of this cluster. Name its user instead.")
		}
		return policy.Block{User: p.ID()}, nil
	case sso.IsToken(user):
		id, err := c.client.Verify(ctx, user, new(c.grants.get()).Issuers())
		if err != nil {
			return policy.Block{}, refuse(node.Invalid, "The token cannot be checked, so name its user instead. %s", err)
		}
		p := c.personOf(id, nil, &policy.Grants{})
		return policy.Block{User: p.ID(), Aliases: p.Aliases}, nil
	}
	user, err := userNamed(user)
	return policy.Block{User: user}, err
}

// userNamed reads a user as the audit log has it.
func userNamed(text string) (string, error) {
	user := strings.TrimPrefix(strings.TrimSpace(text), personPrefix)
	switch {
	case tokentext.Mask(user) != user, strings.HasPrefix(text, tokenPrefix):
		return "", refuse(node.Invalid, `Invalid user: it looks like a token. Name a person; "ferrite token revoke" ends an API token.`)
	case user == "", len(user) > maxUser, user != prose.Printable(user):
		return "", refuse(node.Invalid, "Invalid user: wanted a name or a user_id as in the audit log, in up to %d bytes of printable text.", maxUser)
	}
	return user, nil
}

// Unblock ends a block of the log.
func (c *Company) Unblock(ctx context.Context, user string) (BlockChange, error) {
	user, err := userNamed(user)
	if err != nil {
		return BlockChange{}, err
	}
	lifted, err := c.people.Unblock(ctx, user)
	if err != nil {
		return BlockChange{}, err
	}
	return c.change(lifted), nil
}

// ConfirmBlocks declares the blocks complete after a restore, a recovery or doubt.
func (c *Company) ConfirmBlocks(ctx context.Context) error { return c.people.Confirm(ctx) }

// Explain returns the rights of "oidc:NAME" or of an ID, and where they come from. Of namesakes it takes the one who signed in last.
// c may be nil.
func (c *Company) Explain(user string) (who policy.Principal, source string, ok bool) {
	name, isPerson := strings.CutPrefix(user, personPrefix)
	namesPerson := isPerson || strings.Contains(user, "#")
	if c == nil || !namesPerson {
		return who, "", false
	}
	records := slices.DeleteFunc(c.people.List(), func(r *people.Record) bool { return !r.Person().Is(name) })
	if len(records) == 0 {
		s := c.standingOf(&policy.Person{Name: name, Aliases: policy.Aliases{IDs: []string{name}}}, issuersToken)
		return who, "a block. " + s.whyNoRole(""), s.block != nil
	}
	record := slices.MaxFunc(records, func(a, b *people.Record) int { return a.SignedIn.Compare(b.SignedIn) })
	s := c.standingOf(record.Person(), apiToken)
	source = fmt.Sprintf("oidc.roles_file and the sign-in of %s at %s", s.ID(), record.SignedIn.Format(time.RFC3339))
	who = s.rights("")
	if who.Role == policy.None {
		source += ". " + s.whyNoRole("")
	}
	return who, source, true
}
