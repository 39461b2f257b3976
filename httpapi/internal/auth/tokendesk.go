// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"context"
	"time"

	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/tokentext"
	"ferrite/node"
)

// TokenView is an API token as the API shows it.
type TokenView struct {
	Name          string     `json:"name"`
	Role          string     `json:"role"`
	EffectiveRole *string    `json:"effective_role"` // within the present rights of its creator; nil = it does not work
	Project       *string    `json:"project"`        // nil = the system scope
	Creator       string     `json:"creator"`
	State         string     `json:"state"`
	Problem       *string    `json:"problem"`           // why it does not work, and what to do
	Warning       string     `json:"warning,omitempty"` // why its role may be too low, now or soon
	CreatedAt     time.Time  `json:"created_at"`
	ExpiresAt     *time.Time `json:"expires_at"`
	LastUsedAt    *time.Time `json:"last_used_at"`
	SignInBy      *time.Time `json:"sign_in_by"`      // it stops working then, unless its creator signs in again
	Token         string     `json:"token,omitempty"` // only in the answer that creates it
}

// TokenDesk shows and changes API tokens for one caller.
type TokenDesk struct {
	tokens *APITokens
	via    Identity
	who    policy.Principal // the rights of the caller's credential, which may be fewer than its user has
	self   apitoken.Creator // zero = the caller is itself a token, and owns none
	all    bool             // the caller manages the tokens of everybody
}

// DeskOf returns the desk of a caller.
func (k *APITokens) DeskOf(user string, via Identity, who policy.Principal, all bool) TokenDesk {
	d := TokenDesk{tokens: k, via: via, who: who, all: all}
	switch {
	case via.IsZero():
		d.self.User = user
	case !via.IsProgram():
		d.self.Person = via.Person
	}
	return d
}

func (d TokenDesk) sees(t *apitoken.Token) bool {
	isCaller := d.via.Token != "" && t.ID == d.via.TokenID
	inScope := d.who.System || t.Project == d.who.Project
	isOwn := inScope && t.Creator.Is(d.self)
	return d.all || isCaller || isOwn
}

func (d TokenDesk) view(t *apitoken.Token) TokenView {
	s := d.tokens.Judge(t, time.Now())
	v := TokenView{
		Name: t.Name, Role: t.Role.Label(), Project: unlessZero(t.Project), Creator: CreatorName(t.Creator), State: string(s.State), Problem: unlessZero(s.Problem),
		CreatedAt: t.CreatedAt, ExpiresAt: unlessZero(t.ExpiresAt), LastUsedAt: unlessZero(t.LastUsed), SignInBy: unlessZero(s.SignInBy),
	}
	if s.State == Active {
		v.EffectiveRole = new(s.Principal.Role.Label())
	}
	if s.State == Active && s.creator != nil {
		v.Warning = s.creator.warning(t.Project)
	}
	return v
}

func unlessZero[T comparable](value T) *T {
	var zero T
	if value == zero {
		return nil
	}
	return &value
}

// List returns the tokens that the caller sees, by name.
func (d TokenDesk) List() []TokenView {
	views := []TokenView{}
	for _, t := range d.tokens.List() {
		if d.sees(t) {
			views = append(views, d.view(t))
		}
	}
	return views
}

// Find returns a token that the caller sees, by its name or its whole text.
func (d TokenDesk) Find(name string) (*apitoken.Token, error) {
	if what := tokentext.OfCompany(name); what != "" {
		return nil, refuse(node.NotFound, "%s", tokentext.NotRevocable(what))
	}
	name = tokentext.NameIn(name)
	if t := d.tokens.Find(name); t != nil && d.sees(t) {
		return t, nil
	}
	return nil, refuse(node.NotFound, `Token %.80q could not be found. "ferrite token list" shows the tokens that you may manage.`, name)
}

// Create stores a token of the caller, and returns it with its text. A token creates none: its revocation would leave those behind.
func (d TokenDesk) Create(ctx context.Context, t apitoken.Token) (TokenView, error) {
	if t.Creator = d.self; t.Creator == (apitoken.Creator{}) {
		return TokenView{}, refuse(node.Forbidden, `A token cannot create tokens. Sign in with a password, or with "ferrite login".`)
	}
	if t.Creator.Person != nil {
		t.Creator.Person = d.tokens.company.creatorOf(t.Creator.Person)
	}
	if err := d.checkReach(&t); err != nil {
		return TokenView{}, err
	}
	created, text, err := d.tokens.Create(ctx, t)
	if err != nil {
		return TokenView{}, err
	}
	v := d.view(created)
	v.Token = text
	return v, nil
}

// checkReach refuses a token that would reach further than the caller's credential, or than its creator's newest sign-in (A7).
func (d TokenDesk) checkReach(t *apitoken.Token) error {
	if !d.who.System && t.Project != d.who.Project {
		return refuse(node.Forbidden, `A session has one scope, and this one is for the project %q. For a token of another, sign in with that project.`, d.who.Project)
	}
	limits, advice := []policy.Principal{d.who}, ""
	if p := t.Creator.Person; p != nil {
		limits = append(limits, d.tokens.company.standingOf(p, apiToken).rights(t.Project))
		if t.Project != d.who.Project {
			advice = " If you have a higher role in that project, sign in with that project."
		}
	}
	for _, limit := range limits {
		if t.Principal().Within(limit).Role < t.Role {
			return refuse(node.Forbidden, "A token cannot have more rights than its creator: you asked for %s, and have %s.%s", t.Principal(), rightsText(limit), advice)
		}
	}
	return nil
}

func rightsText(p policy.Principal) string {
	if p.Role == policy.None {
		return "no role there"
	}
	return p.String()
}

// Confirm lets a token work again, and returns what it can do then.
func (d TokenDesk) Confirm(ctx context.Context, t *apitoken.Token) (TokenView, error) {
	if _, exists := d.tokens.basic.lookup(t.Creator.User, time.Now()); !exists && t.Creator.Person == nil { // the next user of that name would get it
		return TokenView{}, refuse(node.Conflict, "Token %s cannot be confirmed, because its creator %s is not in htpasswd_file. Revoke it.", t.Name, t.Creator.User)
	}
	if err := d.tokens.Confirm(ctx, t); err != nil {
		return TokenView{}, err
	}
	t, err := d.Find(t.Name)
	if err != nil {
		return TokenView{}, err
	}
	return d.view(t), nil
}
