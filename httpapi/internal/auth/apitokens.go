// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/httpapi/internal/auth/userfiles"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/tokentext"
	"ferrite/node/inventory/wire"
)

// tokenPrefix begins the user name of an API token. No name in htpasswd_file has a colon.
const tokenPrefix = "token:"

// TokenState says whether an API token works.
type TokenState string

// The states of a token. The API shows them.
const (
	Active         TokenState = "active"
	Expired        TokenState = "expired"
	CreatorRemoved TokenState = "creator_removed"
	Unconfirmed    TokenState = "unconfirmed"
	NeedsSignIn    TokenState = "needs_sign_in"
	NoRole         TokenState = "no_role"
)

// APITokens authenticates API tokens, and limits each by the present rights of its creator (A7).
type APITokens struct {
	*apitoken.Registry
	basic   *basic
	company *Company // nil = there is none
	replica Replica
	log     *slog.Logger

	userFiles *userfiles.Registry
}

// Replica says whether the local copy of the log shows every revocation and block.
type Replica interface {
	// Confirm waits until it does (R1), or returns why that cannot be known.
	Confirm() error
	// TryConfirm is Confirm for a caller who may read without a leader. It fails only if there is no local copy to read.
	TryConfirm() (fresh bool, err error)
	// CutOff reports whether the leader has been silent for long.
	CutOff() bool
}

// Standing is what a token can do now.
type Standing struct {
	State     TokenState
	Principal policy.Principal // without a role unless it is Active
	Problem   string           // sentences that say why it is not, and what to do
	SignInBy  time.Time        // when it stops working unless its creator signs in again; zero = it does not

	creator *standing // nil = a local user
}

// CreatorName returns the user name of a token's creator.
func CreatorName(c apitoken.Creator) string {
	if c.Person != nil {
		return personPrefix + c.Person.Name
	}
	return c.User
}

// Judge returns the standing of a token. What it knows of the creator is no older than now.
func (k *APITokens) Judge(t *apitoken.Token, now time.Time) Standing {
	var s Standing
	var limit policy.Principal
	exists := true
	if t.Creator.Person == nil {
		limit, exists = k.basic.lookup(t.Creator.User, now)
	} else {
		s.creator = k.company.standingOf(t.Creator.Person, apiToken)
		s.SignInBy = k.signInBy(t, s.creator)
		limit = s.creator.rights(t.Project)
	}
	stopped := func(state TokenState, format string, args ...any) Standing {
		s.State, s.Problem = state, "The API token "+t.Name+" "+fmt.Sprintf(format, args...)
		return s
	}
	who := t.Principal().Within(limit)
	switch {
	case t.Expired(now):
		return stopped(Expired, "expired at %s. Create a new one.", t.ExpiresAt.Format(time.RFC3339))
	case !exists && t.OrphanedAt.IsZero() && len(k.userFiles.MayStillHave(t.Creator.User)) > 0:
		return stopped(CreatorRemoved, "does not work at this conductor, whose htpasswd_file lacks its creator %s. "+
			`Others may still have that user: "ferrite doctor" compares their files.`, t.Creator.User)
	case !exists:
		return stopped(CreatorRemoved, "has ended with its creator %s, who is not in htpasswd_file. Create a new one as another user.", t.Creator.User)
	case !t.OrphanedAt.IsZero():
		return stopped(CreatorRemoved, `ended at %s, when its creator %s was missing from htpasswd_file. If today's user of that name is the same person, `+
			`an admin can run "ferrite token confirm %s".`, t.OrphanedAt.Format(time.RFC3339), t.Creator.User, t.Name)
	case k.Unconfirmed(t):
		return stopped(Unconfirmed, `comes from data that was restored or may be old, so it may have been revoked since. `+
			`If it was not, an admin can run "ferrite token confirm %s".`, t.Name)
	case !s.SignInBy.IsZero() && !now.Before(s.SignInBy):
		return stopped(NeedsSignIn, "works again when its creator %s signs in. The last sign-in is older than oidc.token_grace.", CreatorName(t.Creator))
	case who.Role == policy.None && s.creator != nil:
		return stopped(NoRole, "has no rights, because its creator %s has no role in its scope now. %s", CreatorName(t.Creator), s.creator.whyNoRole(t.Project))
	case who.Role == policy.None:
		return stopped(NoRole, "has no rights, because its creator %s has no role in its scope now.", CreatorName(t.Creator))
	}
	s.State, s.Principal = Active, who
	return s
}

func (k *APITokens) signInBy(t *apitoken.Token, creator *standing) time.Time {
	switch {
	case k.company == nil:
		return time.Time{}
	case creator.SignedIn.IsZero(): // the record has expired, so any time in the past will do
		return t.CreatedAt
	default:
		return creator.SignedIn.Add(k.company.client.TokenGrace)
	}
}

// CountUnconfirmed counts the tokens that wait for an admin after a restore, a recovery or doubt (A8).
func (k *APITokens) CountUnconfirmed() (count int) {
	now := time.Now()
	for _, t := range k.List() {
		if k.Unconfirmed(t) && k.Judge(t, now).State == Unconfirmed { // an expired one needs nobody
			count++
		}
	}
	return count
}

// tokenRefusal has a fault code, by which a client tells it from the answer of a conductor that knows no API tokens.
func tokenRefusal(text string) *wire.Refusal {
	return &wire.Refusal{Status: http.StatusUnauthorized, Text: text}
}

var errUnknownToken = tokenRefusal(`The API token is wrong or has been revoked. "ferrite token list" shows which tokens exist.`)

// authenticate judges a token by the present state of the log. k may be nil.
func (k *APITokens) authenticate(text string) (Caller, error) {
	name, ok := tokentext.Name(text)
	if !ok {
		return Caller{}, tokenRefusal("The API token is incomplete or has extra characters. Copy it again.")
	}
	now := time.Now()
	if err := k.replica.Confirm(); err != nil {
		return Caller{}, err
	}
	t := k.Find(name)
	if t == nil || !t.Matches(text) {
		return Caller{}, errUnknownToken
	}
	s := k.Judge(t, now)
	if s.State != Active {
		return Caller{}, tokenRefusal(s.Problem)
	}
	k.NoteUse(t, now)
	return Caller{Principal: s.Principal, User: tokenPrefix + name, UserID: t.ID, Project: t.Project, Expires: t.ExpiresAt, Via: IdentityOf(t), Fresh: true}, nil
}

// IdentityOf returns the identity of a token's requests.
func IdentityOf(t *apitoken.Token) Identity {
	return Identity{Token: t.Name, TokenID: t.ID, Creator: CreatorName(t.Creator)}
}

// present returns what a token that was accepted before can do by the local replica. k may be nil.
func (k *APITokens) present(id Identity) Standing {
	if k != nil {
		if t := k.Find(id.Token); t != nil && t.ID == id.TokenID {
			return k.Judge(t, time.Now())
		}
	}
	return Standing{Problem: "The API token " + id.Token + " has been revoked."}
}

// Working returns the ID and the rights of the token with a name. Both are zero unless the token is known to work. k may be nil.
func (k *APITokens) Working(name string) (id string, who policy.Principal) {
	if k == nil || k.replica.CutOff() {
		return "", who
	}
	if t := k.Find(name); t != nil {
		if s := k.Judge(t, time.Now()); s.State == Active {
			return t.ID, s.Principal
		}
	}
	return "", who
}

// check returns why the connection of a token that has had some rights must end, or nil.
func (k *APITokens) check(id Identity, had policy.Principal) *wire.Refusal {
	switch s := k.present(id); {
	case s.State != Active:
		return tokenRefusal(s.Problem)
	case s.Principal.Role < had.Role:
		return errLostRights
	case k.replica.CutOff():
		return &wire.Refusal{Status: http.StatusServiceUnavailable, Text: "This conductor hears no leader, so it cannot know whether the API token still holds: connect again."}
	}
	return nil
}

// Keep maintains the records of the tokens until ctx ends.
func (k *APITokens) Keep(ctx context.Context) { k.Run(ctx, k.removedEverywhere, k.log) }
