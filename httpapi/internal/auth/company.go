// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"ferrite/httpapi/internal/apitoken"
	"ferrite/httpapi/policy"
	"ferrite/internal/prose"
	"ferrite/internal/sso"
	"ferrite/inventory/wire"
	"ferrite/node"
)

// personPrefix begins the user name of a person. No name in htpasswd_file has a colon.
const personPrefix = "oidc:"

// Company authenticates the persons of an OpenID Connect issuer, by a session or by the issuer's own token.
type Company struct {
	client *sso.Client
	grants *followedFile[policy.Grants]
	signer Signer
	tokens *apitoken.Registry // nil = there are no API tokens
	log    *slog.Logger

	calls    *rate.Limiter // to the issuer, for callers who are not known yet
	warnings rate.Sometimes
}

func newCompany(c BasicConfig) (*Company, error) {
	client, err := sso.New(c.Company)
	if err != nil {
		return nil, err
	}
	read := func(string) (policy.Grants, error) { return ReadGrants(c.Company) }
	grants := &followedFile[policy.Grants]{setting: "oidc.roles_file", name: c.Company.RolesFile, parse: read, log: c.Logger}
	if err := grants.refresh(); err != nil {
		return nil, fmt.Errorf("oidc.roles_file: %w", err)
	}
	return &Company{
		client: client, grants: grants, signer: c.Signer, tokens: c.Tokens, log: c.Logger,
		calls: rate.NewLimiter(50, 200), warnings: rate.Sometimes{Interval: time.Minute},
	}, nil
}

// SignInIssuer is the issuer at which users can sign in; "" = they cannot. c may be nil.
func (c *Company) SignInIssuer() string {
	if c == nil || c.client.ClientID == "" {
		return ""
	}
	return c.client.Issuer
}

// rights returns what a person may do now. c may be nil, when a conductor lacks the settings of the others.
func (c *Company) rights(p *policy.Person, project string) policy.Principal {
	if c == nil {
		return policy.Principal{}
	}
	grants := c.grants.get()
	return grants.Of(p, project)
}

func (c *Company) caller(p *policy.Person, project string, expires time.Time) Caller {
	who := c.rights(p, project)
	return Caller{
		Principal: who, User: personPrefix + p.Name, UserID: p.ID(), Project: who.Project, Expires: expires, Via: Identity{Person: p, Project: who.Project},
	}
}

// byToken authenticates a token of an issuer.
func (c *Company) byToken(text string) (Caller, error) {
	grants := c.grants.get()
	id, err := c.client.Verify(context.Background(), text, grants.Issuers())
	if err != nil {
		return Caller{}, c.refusal(err)
	}
	caller := c.caller(c.personOf(id), "", id.Expires)
	if caller.Principal.Role == policy.None {
		return Caller{}, c.noRole(id, caller.Via)
	}
	return caller, nil
}

func (c *Company) personOf(id *sso.Identity) *policy.Person {
	grants, values := c.grants.get(), map[string][]string{}
	matched := grants.Match(id.Issuer, func(claim, value string) bool {
		if _, known := values[claim]; !known {
			values[claim] = id.Values(claim)
		}
		return slices.Contains(values[claim], value)
	})
	return &policy.Person{Issuer: id.Issuer, Subject: id.Subject, Name: id.Name(c.client.UserClaim), Matched: matched}
}

// noRole explains why somebody whom the issuer knows gets nothing.
func (c *Company) noRole(id *sso.Identity, via Identity) error {
	grants, claim, p := c.grants.get(), c.client.GroupsClaim, via.Person
	groups := id.Values(claim)
	var why string
	switch projects := grants.Projects(p); {
	case grants.Blocks(p):
		why = "The user is blocked in oidc.roles_file."
	case len(grants.List) == 0:
		why = "oidc.roles_file cannot be used; the conductor's log says why."
	case len(projects) > 0:
		why = fmt.Sprintf("The user has none in the project %q, but has one in %s.", via.Project, prose.And(prose.Quoted(projects)))
	case id.Withheld(claim):
		why = "The issuer has left the groups out, because there are too many. An admin must have it send only the groups that are assigned to Ferrite, or application roles."
	case len(groups) == 0:
		why = fmt.Sprintf("No rule of oidc.roles_file applies, and the issuer has sent no claim %q. Ask an admin to add a rule, or to have the issuer send the groups.", claim)
	default:
		why = fmt.Sprintf("No rule of oidc.roles_file applies to the user's groups: %.500s. Ask an admin to add one.", prose.And(prose.Quoted(groups)))
	}
	return refuse(node.Forbidden, "The issuer knows %s (subject %q), who has no role here. %s", p.Name, p.Subject, why)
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
