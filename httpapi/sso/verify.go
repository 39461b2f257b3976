// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sso

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"

	"ferrite/internal/text/prose"
)

// algorithms are those with a public key. Anyone who can check an HMAC can also make one.
var algorithms = []jose.SignatureAlgorithm{
	jose.RS256, jose.RS384, jose.RS512, jose.PS256, jose.PS384, jose.PS512, jose.ES256, jose.ES384, jose.ES512, jose.EdDSA,
}

const (
	// ClockLeeway is how far an issuer's clock may be ahead.
	ClockLeeway = time.Minute

	maxSubject = 255 // bytes, as OpenID Connect has it
)

// IsToken reports whether a text looks like a JSON Web Token.
func IsToken(text string) bool {
	return strings.HasPrefix(text, "eyJ") && strings.Count(text, ".") == 2
}

// unverified is a token whose signature has not been checked. It serves to find the issuer, and to name the reason for a refusal.
type unverified struct {
	jwt.Claims
	text      string
	algorithm string
}

func parse(text string) (*unverified, error) {
	signed, err := jose.ParseSignedCompact(text, algorithms)
	if e, ok := errors.AsType[*jose.ErrUnexpectedSignatureAlgorithm](err); ok {
		return nil, fail(WrongAlgorithm, "The token's algorithm is %q: wanted a signature with a public key, such as RS256 or ES256.", shown(string(e.Got)))
	}
	t := &unverified{text: text}
	if err != nil || json.Unmarshal(signed.UnsafePayloadWithoutVerification(), &t.Claims) != nil {
		return nil, fail(Malformed, "The token cannot be read: wanted a signed JSON Web Token.")
	}
	if t.algorithm = signed.Signatures[0].Header.Algorithm; t.Issuer == "accounts.google.com" { // Google's older spelling
		t.Issuer = "https://" + t.Issuer
	}
	return t, nil
}

// Verify checks a token that a caller of the API presents. It may be of the issuer in the settings, or of one of more.
func (c *Client) Verify(ctx context.Context, text string, more []string) (*Identity, error) {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	t, err := parse(text)
	if err != nil {
		return nil, err
	}
	return c.verify(ctx, t, c.issuerNamed(t.Issuer, more), c.Audience)
}

// issuerNamed returns one of the further issuers, or else the client's own.
func (c *Client) issuerNamed(url string, more []string) *issuer {
	if url == c.Issuer || !slices.Contains(more, url) {
		return c.own
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.others[url] == nil {
		maps.DeleteFunc(c.others, func(known string, _ *issuer) bool { return !slices.Contains(more, known) })
		c.others[url] = &issuer{url: url, http: c.http}
	}
	return c.others[url]
}

func (c *Client) verify(ctx context.Context, t *unverified, from *issuer, audience string) (*Identity, error) {
	ends, err := t.check(from.url, audience, c.SessionLifetime, time.Now())
	if err != nil {
		return nil, err
	}
	var verified *oidc.IDToken
	for _, keys := range []func(context.Context) (*published, error){from.current, from.refresh} { // the issuer may have a new key
		p, err := keys(ctx)
		if err != nil {
			return nil, err
		}
		rules := &oidc.Config{ClientID: audience, SupportedSigningAlgs: []string{t.algorithm}}
		if verified, err = oidc.NewVerifier(from.url, &p.keys, rules).Verify(ctx, t.text); err == nil {
			break
		}
	}
	id := &Identity{Issuer: from.url, Subject: t.Subject, Expires: ends}
	if verified == nil || verified.Claims(&id.claims) != nil {
		return nil, fail(WrongSignature, "The token's signature fits none of the keys that %s publishes. Get a new token.", from.url)
	}
	return id, nil
}

// check applies the rules that need no key, and returns when the token stops counting. go-oidc checks most of them again, but its errors
// have no types.
func (t *unverified) check(issuer, audience string, maxAge time.Duration, now time.Time) (ends time.Time, err error) {
	stamp := func(at time.Time) string { return at.UTC().Format(time.RFC3339) }
	ends, begins := t.Expiry.Time(), t.NotBefore.Time()
	issued := ends.Add(-maxAge) // so that a token without iat may not last longer either
	if t.IssuedAt != nil {
		issued = t.IssuedAt.Time()
	}
	switch {
	case t.Issuer != issuer:
		return ends, fail(WrongIssuer, "The token's issuer is %q: wanted %s, or an issuer that oidc.roles_file names.", shown(t.Issuer), issuer)
	case !t.Audience.Contains(audience):
		return ends, fail(WrongAudience, "The token's audience is %s: wanted %q. Ask the issuer for a token with that audience.", shown(prose.OneOf(t.Audience)), audience)
	case t.Subject == "" || len(t.Subject) > maxSubject || t.Expiry == nil:
		return ends, fail(Malformed, "The token needs the claims exp and sub, and sub may have up to %d bytes.", maxSubject)
	case !now.Before(ends):
		return ends, fail(Expired, "The token expired at %s, and this conductor's time is %s. Get a new token, or correct the clocks.", stamp(ends), stamp(now))
	case t.IssuedAt == nil && issued.After(now):
		return ends, fail(Expired, "The token has no claim iat, and lasts longer than oidc.session_lifetime (%s). Get one that expires sooner.", maxAge)
	case max(begins.Sub(now), issued.Sub(now)) > ClockLeeway:
		return ends, fail(Expired, "The token is not valid yet at this conductor's time, %s. Correct the clock of the issuer or of the conductor.", stamp(now))
	case now.Sub(issued) >= maxAge:
		return ends, fail(Expired, "The token was issued at %s, longer ago than oidc.session_lifetime (%s). Get a new token.", stamp(issued), maxAge)
	}
	return slices.MinFunc([]time.Time{ends, issued.Add(maxAge)}, time.Time.Compare), nil
}
