// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"context"
	"time"

	"ferrite/httpapi/internal/apitoken"
	"ferrite/httpapi/policy"
	"ferrite/internal/tokentext"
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
	Problem       *string    `json:"problem"` // why it does not work, and what to do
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
	self   apitoken.Creator // zero = the caller is itself a token, and owns none
	all    bool             // the caller manages the tokens of everybody
}

// DeskOf returns the desk of a caller.
func (k *APITokens) DeskOf(user string, via Identity, all bool) TokenDesk {
	d := TokenDesk{tokens: k, via: via, all: all}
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
	return d.all || isCaller || t.Creator.Is(d.self)
}

func (d TokenDesk) view(t *apitoken.Token) TokenView {
	s := d.tokens.Judge(t, time.Now())
	v := TokenView{
		Name: t.Name, Role: t.Role.Label(), Project: unlessZero(t.Project), Creator: CreatorName(t.Creator), State: string(s.State), Problem: unlessZero(s.Problem),
		CreatedAt: t.CreatedAt, ExpiresAt: unlessZero(t.ExpiresAt), LastUsedAt: unlessZero(t.LastUsed), SignInBy: unlessZero(d.tokens.SignInBy(t)),
	}
	if s.State == Active {
		v.EffectiveRole = new(s.Principal.Role.Label())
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
	limit, _ := d.tokens.rightsOf(t.Creator, t.Project, time.Now())
	if t.Principal().Within(limit).Role < t.Role {
		return TokenView{}, refuse(node.Forbidden, "A token cannot have more rights than its creator: you asked for %s, and have %s.", t.Principal(), rightsText(limit))
	}
	created, text, err := d.tokens.Create(ctx, t)
	if err != nil {
		return TokenView{}, err
	}
	v := d.view(created)
	v.Token = text
	return v, nil
}

func rightsText(p policy.Principal) string {
	if p.Role == policy.None {
		return "no role there"
	}
	return p.String()
}

// Confirm lets a token work again, and returns what it can do then.
func (d TokenDesk) Confirm(ctx context.Context, t *apitoken.Token) (TokenView, error) {
	if _, exists := d.tokens.rightsOf(t.Creator, t.Project, time.Now()); !exists { // the next user of that name would get it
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
