// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"golang.org/x/time/rate"

	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/httpapi/internal/auth/people"
	"ferrite/httpapi/internal/auth/signouts"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/sso"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// personPrefix begins the user name of a person. No name in htpasswd_file has a colon.
const personPrefix = "oidc:"

// Company authenticates the persons of an OpenID Connect issuer, by a session or by the issuer's own token.
type Company struct {
	client   *sso.Client
	grants   *followedFile[policy.Grants]
	signer   Signer
	signOuts *signouts.Registry
	people   *people.Registry
	tokens   *apitoken.Registry
	replica  Replica
	log      *slog.Logger

	calls    *rate.Limiter // to the issuer, for callers who are not known yet
	warnings rate.Sometimes
}

func newCompany(c BasicConfig) (*Company, error) {
	client, err := sso.New(c.Company)
	if err != nil {
		return nil, err
	}
	read := func(string) (policy.Grants, error) { return ReadGrants(c.Company) }
	grants := &followedFile[policy.Grants]{setting: "oidc.roles_file", name: c.Company.RolesFile, parse: read, log: c.Logger, whom: "no user of the issuer"}
	grants.get() // a faulty file is only logged: the local admin must get in
	return &Company{
		client: client, grants: grants, signer: c.Signer, people: c.People, tokens: c.Tokens, replica: c.Replica, log: c.Logger,
		signOuts: c.SignOuts, calls: rate.NewLimiter(50, 200), warnings: rate.Sometimes{Interval: time.Minute},
	}, nil
}

// Keep maintains the records of persons until ctx ends. c may be nil.
func (c *Company) Keep(ctx context.Context, self string, conductors func() []string) {
	if c == nil {
		return
	}
	digest := func() string { return new(c.grants.get()).Digest() }
	c.people.Run(ctx, people.Upkeep{Self: self, Conductors: conductors, Digest: digest, Lasts: max(c.client.SessionLifetime, c.client.TokenGrace), Log: c.log})
}

// SignInIssuer is the issuer at which users can sign in; "" = they cannot. c may be nil.
func (c *Company) SignInIssuer() string {
	if c == nil || c.client.ClientID == "" {
		return ""
	}
	return c.client.Issuer
}

// admitted judges a credential that is genuine. It asks for the present, so that a block holds from the next request on. Without a
// leader the local replica counts, and the request's own check then decides whether it may be served (R4).
func (c *Company) admitted(holder sealed, claims policy.Claims, expires time.Time) (Caller, error) {
	fresh, err := c.replica.TryConfirm()
	if err != nil {
		return Caller{}, err
	}

	s := c.standingOf(holder.Person, kindOf(holder.Person))
	s.systemOnly = holder.System
	if claims != nil {
		s.claims = claims
	}

	caller := s.caller(holder.Person, holder.Project, expires)
	caller.Fresh = fresh
	return caller, s.refusal(holder.Project)
}

// byToken authenticates a token of an issuer.
func (c *Company) byToken(text string) (Caller, error) {
	grants := c.grants.get()
	id, err := c.client.Verify(context.Background(), text, grants.Issuers())
	if err != nil {
		return Caller{}, c.refusal(err)
	}
	claims := c.claimsOf(id, &grants)
	return c.admitted(sealed{Person: c.personOf(id, claims, &grants)}, claims, id.Expires)
}

// claimsOf returns the groups, and the other claims that the rules name.
func (c *Company) claimsOf(id *sso.Identity, grants *policy.Grants) policy.Claims {
	claims := policy.Claims{}
	for _, name := range append(grants.ClaimNames(id.Issuer), c.client.GroupsClaim) {
		claim := policy.Claim{Values: id.Values(name)}
		switch {
		case len(claim.Values) > 0:
		case id.Withheld(name):
			claim.Gap = policy.TooLong
		case id.Unanswered != nil && !id.Settles(name):
			claim.Gap = policy.Unanswered
		case id.Unverified(name):
			claim.Gap = policy.Unverified
		}
		claims[name] = claim
	}
	return claims
}

func (c *Company) personOf(id *sso.Identity, claims policy.Claims, grants *policy.Grants) *policy.Person {
	ids, names := id.Aliases(c.client.UserClaim)
	return &policy.Person{
		Issuer: id.Issuer, Subject: id.Subject, Name: id.Name(c.client.UserClaim), Matched: grants.Match(id.Issuer, claims, nil),
		Aliases: policy.Aliases{IDs: ids}.With(policy.Aliases{Names: names}),
	}
}

// refusal turns an error of the issuer's client into an answer.
func (c *Company) refusal(err error) error {
	e, _ := errors.AsType[*sso.Error](err)
	switch sso.CauseOf(err) {
	case sso.Unavailable:
		c.warnings.Do(func() { c.log.Warn("the issuer of the company sign-in does not answer as it should", "error", e.Err) })
		return &wire.Refusal{Status: http.StatusServiceUnavailable, Text: e.Text}
	case sso.Unsupported:
		return refuse(node.Conflict, "%s", e.Text)
	default:
		return basicRefusal(http.StatusUnauthorized, err.Error())
	}
}
