// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ssotest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"
	"golang.org/x/oauth2"
)

// The one client of the issuer.
const (
	ClientID     = "ferrite"
	ClientSecret = "client secret+1"
)

// Claims are those of a token. In an override, nil removes a claim.
type Claims = map[string]any

// Behavior is what a test can change.
type Behavior struct {
	User     Claims // who signs in, over the defaults of Token
	Redirect string // the registered address; "" = any
	Approval string // the error code that a device gets; "" = it is approved

	Down       bool          // every request gets 503
	Ahead      time.Duration // its clock, in the header Date
	Thin       bool          // groups are only in userinfo, as with Okta
	Bare       bool          // an ID token has groups, but names and addresses are only in userinfo
	LaxDevices bool          // a device flow begins without a look at the secret, as with Dex
	NoUserInfo bool          // that endpoint fails
	DevicePKCE bool          // devices must use PKCE, as Keycloak can demand
	Symmetric  bool          // tokens are signed with HS256
}

// Issuer is a running issuer.
type Issuer struct {
	URL string
	t   testing.TB

	mu       sync.Mutex // guards the fields below
	behavior Behavior
	key      jose.JSONWebKey
	codes    map[string]url.Values // the request that earned each code
	fetches  int
}

// New starts an issuer.
func New(t testing.TB) *Issuer {
	i := &Issuer{t: t, codes: map[string]url.Values{}}
	i.Rotate()
	server := httptest.NewServer(http.HandlerFunc(i.serve))
	t.Cleanup(server.Close)
	i.URL = server.URL
	return i
}

// Set replaces the behavior.
func (i *Issuer) Set(b Behavior) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.behavior = b
}

// Rotate withdraws the signing key, and publishes a new one.
func (i *Issuer) Rotate() {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	i.check(err)
	i.mu.Lock()
	defer i.mu.Unlock()
	i.key = jose.JSONWebKey{Key: key, KeyID: rand.Text(), Use: "sig"}
}

// KeyFetches counts the requests for the keys.
func (i *Issuer) KeyFetches() int {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.fetches
}

// Token returns a token of the user ann in the group admins, which is valid for an hour, with some claims replaced.
func (i *Issuer) Token(override Claims) string {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.sign(i.claims(override))
}

// Approve plays the browser: it follows an address of the issuer, and returns the query with which that sends it back.
func (i *Issuer) Approve(address string) url.Values {
	w := httptest.NewRecorder()
	i.serve(w, httptest.NewRequestWithContext(i.t.Context(), http.MethodGet, address, nil))
	back, err := w.Result().Location()
	if err != nil {
		i.t.Fatalf("the issuer has refused %s: %s", address, w.Body)
	}
	return back.Query()
}

func (i *Issuer) check(err error) {
	if err != nil {
		i.t.Error(err)
	}
}

func (i *Issuer) claims(overrides ...Claims) Claims {
	now := time.Now().Unix()
	all := Claims{"iss": i.URL, "aud": ClientID, "sub": "u-1", "iat": now, "exp": now + 3600, "preferred_username": "ann", "groups": []string{"admins"}}
	for _, override := range overrides {
		maps.Copy(all, override)
	}
	maps.DeleteFunc(all, func(_ string, value any) bool { return value == nil })
	return all
}

func (i *Issuer) sign(claims Claims) string {
	key := jose.SigningKey{Algorithm: jose.ES256, Key: i.key}
	if i.behavior.Symmetric {
		key = jose.SigningKey{Algorithm: jose.HS256, Key: make([]byte, 32)}
	}
	signer, err := jose.NewSigner(key, nil)
	i.check(err)
	text, err := jwt.Signed(signer).Claims(claims).Serialize()
	i.check(err)
	return text
}

func (i *Issuer) serve(w http.ResponseWriter, q *http.Request) {
	i.mu.Lock()
	defer i.mu.Unlock()
	_ = q.ParseForm() // a bad form lacks its fields
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Date", time.Now().Add(i.behavior.Ahead).UTC().Format(http.TimeFormat))
	status, body := i.answer(q, w.Header())
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the client may have left
}

func refusal(code string) (int, any) { return http.StatusBadRequest, Claims{"error": code} }

func (i *Issuer) answer(q *http.Request, h http.Header) (status int, body any) {
	b, path := i.behavior, q.URL.Path
	_, secret, _ := q.BasicAuth()
	switch {
	case b.Down, path == "/userinfo" && b.NoUserInfo:
		return http.StatusServiceUnavailable, "down"
	case path == "/device" && b.LaxDevices:
	case q.Method == http.MethodPost && secret != url.QueryEscape(ClientSecret):
		return refusal("invalid_client")
	}
	switch path {
	case "/.well-known/openid-configuration":
		return http.StatusOK, Claims{
			"issuer": i.URL, "authorization_endpoint": i.URL + "/auth", "token_endpoint": i.URL + "/token", "jwks_uri": i.URL + "/keys",
			"userinfo_endpoint": i.URL + "/userinfo", "device_authorization_endpoint": i.URL + "/device",
		}
	case "/keys":
		i.fetches++
		return http.StatusOK, Claims{"keys": []any{Claims{"kty": "unknown"}, i.key.Public()}}
	case "/userinfo":
		return http.StatusOK, i.claims(b.User)
	case "/auth":
		redirect := q.Form.Get("redirect_uri")
		if b.Redirect != "" && redirect != b.Redirect || q.Form.Get("code_challenge_method") != "S256" {
			return refusal("invalid_request")
		}
		h.Set("Location", redirect+"?"+url.Values{"code": {i.grant(q)}, "state": q.Form["state"], "iss": {i.URL}}.Encode())
		return http.StatusFound, ""
	case "/device":
		if b.DevicePKCE && !q.Form.Has("code_challenge") {
			return refusal("invalid_request")
		}
		return http.StatusOK, Claims{"device_code": i.grant(q), "user_code": "ABCD-EFGH", "verification_url": i.URL + "/approve", "expires_in": 600, "interval": 1}
	case "/token":
		return i.redeem(q.Form)
	}
	return http.StatusNotFound, "not found"
}

func (i *Issuer) grant(q *http.Request) string {
	code := rand.Text()
	i.codes[code] = q.Form
	return code
}

func (i *Issuer) redeem(form url.Values) (status int, body any) {
	code, challenge := form.Get("code")+form.Get("device_code"), ""
	if form.Has("code_verifier") {
		challenge = oauth2.S256ChallengeFromVerifier(form.Get("code_verifier"))
	}
	asked, known := i.codes[code]
	switch {
	case !known || asked.Get("code_challenge") != challenge || asked.Get("redirect_uri") != form.Get("redirect_uri"):
		return refusal("invalid_grant")
	case form.Has("device_code") && i.behavior.Approval != "":
		return refusal(i.behavior.Approval)
	}
	delete(i.codes, code)
	claims := i.claims(Claims{"nonce": asked.Get("nonce")}, i.behavior.User)
	if i.behavior.Thin {
		delete(claims, "groups")
	}
	if i.behavior.Bare {
		for _, claim := range []string{"preferred_username", "email", "email_verified"} {
			delete(claims, claim)
		}
	}
	return http.StatusOK, Claims{"access_token": "opaque", "token_type": "Bearer", "id_token": i.sign(claims)}
}
