// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sso

import (
	"encoding/base64"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/sso/ssotest"
)

type (
	claims   = ssotest.Claims
	behavior = ssotest.Behavior
)

const redirect = "https://ferrite.example/ui/"

func newClient(t *testing.T) (*Client, *ssotest.Issuer) {
	t.Parallel()
	issuer := ssotest.New(t)
	c, err := New(Settings{Issuer: issuer.URL, ClientID: ssotest.ClientID, ClientSecret: ssotest.ClientSecret, GroupsClaim: "groups", SessionLifetime: 8 * time.Hour})
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return c, issuer
}

// age makes what the client knows of its issuer older.
func (c *Client) age(by time.Duration) {
	p := *c.own.known.Load()
	p.at = p.at.Add(-by)
	c.own.known.Store(&p)
	c.own.tried.Add(-int64(by))
}

func TestVerifyNamesWhatIsWrong(t *testing.T) {
	c, issuer := newClient(t)
	now := time.Now().Unix()
	parts := strings.Split(issuer.Token(nil), ".")
	unsigned := base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"none"}`)) + "." + parts[1] + "."
	for _, x := range []struct {
		token string
		cause Cause
		text  string
	}{
		{issuer.Token(claims{"iss": "https://other.example"}), WrongIssuer, `issuer is "https://other.example"`},
		{issuer.Token(claims{"aud": []string{"a", "b"}}), WrongAudience, `audience is "a" or "b": wanted "ferrite"`},
		{issuer.Token(claims{"aud": nil}), WrongAudience, "audience is none"},
		{issuer.Token(claims{"exp": now - 1}), Expired, "expired at"},
		{issuer.Token(claims{"nbf": now + 120}), Expired, "not valid yet"},
		{issuer.Token(claims{"iat": now + 120}), Expired, "not valid yet"},
		{issuer.Token(claims{"iat": now - 9*3600}), Expired, "longer ago than oidc.session_lifetime"},
		{issuer.Token(claims{"iat": nil, "exp": now + 9*3600}), Expired, "no claim iat"},
		{issuer.Token(claims{"exp": nil}), Malformed, "exp and sub"},
		{issuer.Token(claims{"sub": nil}), Malformed, "exp and sub"},
		{unsigned, WrongAlgorithm, `algorithm is "none"`},
		{"eyJ.not.one", Malformed, "cannot be read"},
		{ssotest.New(t).Token(claims{"iss": issuer.URL}), WrongSignature, "fits none of the keys"},
	} {
		_, err := c.Verify(t.Context(), x.token, nil)
		assert.Equal(t, x.cause, CauseOf(err), x.text)
		require.ErrorContains(t, err, x.text)
	}
	id, err := c.Verify(t.Context(), issuer.Token(claims{"aud": []string{"api", "ferrite"}, "iat": now, "exp": now + 365*86400}), nil)
	require.NoError(t, err)
	assert.Equal(t, now+8*3600, id.Expires.Unix(), "a long-lived token ends with the lifetime of a session")
}

func TestOtherIssuersCountOnlyWhenNamed(t *testing.T) {
	c, _ := newClient(t)
	other := ssotest.New(t)
	_, err := c.Verify(t.Context(), other.Token(nil), nil)
	assert.Equal(t, WrongIssuer, CauseOf(err))
	assert.Zero(t, other.KeyFetches(), "a token must not choose the servers that are asked")
	id, err := c.Verify(t.Context(), other.Token(nil), []string{other.URL})
	require.NoError(t, err)
	assert.Equal(t, other.URL, id.Issuer)
}

func TestKeysRotate(t *testing.T) {
	c, issuer := newClient(t)
	cause := func(token string) Cause {
		_, err := c.Verify(t.Context(), token, nil)
		return CauseOf(err)
	}
	first := issuer.Token(nil)
	require.Zero(t, cause(first))
	issuer.Rotate()
	second := issuer.Token(nil)
	assert.Zero(t, cause(second), "a new key works at once")
	assert.Zero(t, cause(second))
	assert.Equal(t, 2, issuer.KeyFetches())

	issuer.Rotate()
	issuer.Set(behavior{Down: true})
	c.age(keysFresh)
	assert.Zero(t, cause(second), "known keys work while the issuer is down")
	issuer.Set(behavior{})
	c.age(retryPause)
	assert.Equal(t, WrongSignature, cause(second), "a withdrawn key ends although no token has shown its successor")

	issuer.Set(behavior{Down: true})
	c.age(keysUsable)
	assert.Equal(t, Unavailable, cause(issuer.Token(nil)))
}

func TestUnknownKeysShareOneFetch(t *testing.T) {
	c, issuer := newClient(t)
	forged := ssotest.New(t).Token(claims{"iss": issuer.URL})
	var all sync.WaitGroup
	for range 50 {
		all.Go(func() {
			_, err := c.Verify(t.Context(), forged, nil)
			assert.Equal(t, WrongSignature, CauseOf(err))
		})
	}
	all.Wait()
	assert.Less(t, issuer.KeyFetches(), 10)
}

func TestBrowserSignIn(t *testing.T) {
	c, issuer := newClient(t)
	for name, x := range map[string]struct {
		issuer behavior
		change func(*Attempt, *Answer)
		cause  Cause
	}{
		"good":                {},
		"groups in userinfo":  {issuer: behavior{Thin: true}},
		"state":               {change: func(_ *Attempt, a *Answer) { a.State += "x" }, cause: WrongState},
		"no state at all":     {change: func(t *Attempt, a *Answer) { t.State, a.State = "", "" }, cause: WrongState},
		"issuer of an answer": {change: func(_ *Attempt, a *Answer) { a.Issuer = "https://other.example" }, cause: WrongIssuer},
		"verifier":            {change: func(t *Attempt, _ *Answer) { t.Verifier += "x" }, cause: Denied},
		"the user refuses":    {change: func(_ *Attempt, a *Answer) { a.Error = "access_denied" }, cause: Denied},
		"nonce":               {issuer: behavior{User: claims{"nonce": "other"}}, cause: WrongNonce},
		"no nonce":            {issuer: behavior{User: claims{"nonce": nil}}, cause: WrongNonce},
		"audience":            {issuer: behavior{User: claims{"aud": "other"}}, cause: WrongAudience},
		"issuer of a token":   {issuer: behavior{User: claims{"iss": "https://other.example"}}, cause: WrongIssuer},
		"expired":             {issuer: behavior{User: claims{"exp": 1000}}, cause: Expired},
		"algorithm":           {issuer: behavior{Symmetric: true}, cause: WrongAlgorithm},
	} {
		issuer.Set(x.issuer)
		address, attempt, err := c.Start(t.Context(), redirect)
		require.NoError(t, err)
		back := issuer.Approve(address)
		answer := Answer{Code: back.Get("code"), State: back.Get("state"), Issuer: back.Get("iss")}
		if x.change != nil {
			x.change(&attempt, &answer)
		}
		id, err := c.Finish(t.Context(), attempt, answer)
		if assert.Equal(t, x.cause, CauseOf(err), "%s: %v", name, err) && err == nil {
			assert.Equal(t, []string{"admins"}, id.Values("groups"), name)
		}
	}
}

func TestUserInfoIsAskedForWhatIsMissing(t *testing.T) {
	c, issuer := newClient(t)
	signIn := func(b behavior, wanted ...string) *Identity {
		issuer.Set(b)
		_, attempt, err := c.StartDevice(t.Context())
		require.NoError(t, err)
		id, err := c.PollDevice(t.Context(), attempt, wanted...)
		require.NoError(t, err)
		return id
	}
	require.NoError(t, signIn(behavior{NoUserInfo: true}).Unanswered, "the token has all that is needed")
	assert.Equal(t, Unavailable, CauseOf(signIn(behavior{NoUserInfo: true}, "department").Unanswered))
	assert.Equal(t, Unavailable, CauseOf(signIn(behavior{Thin: true, NoUserInfo: true}).Unanswered))
	assert.Equal(t, "ann", signIn(behavior{Bare: true}).Name(""))
}

func TestDeviceSignIn(t *testing.T) {
	c, issuer := newClient(t)
	for _, pkce := range []bool{false, true} {
		issuer.Set(behavior{DevicePKCE: pkce})
		prompt, attempt, err := c.StartDevice(t.Context())
		require.NoError(t, err)
		assert.Equal(t, []any{"ABCD-EFGH", issuer.URL + "/approve", time.Second}, []any{prompt.UserCode, prompt.URL, prompt.Interval})
		for code, cause := range map[string]Cause{"authorization_pending": Pending, "slow_down": SlowDown, "access_denied": Denied, "expired_token": Expired} {
			issuer.Set(behavior{Approval: code})
			_, err := c.PollDevice(t.Context(), attempt)
			assert.Equal(t, cause, CauseOf(err), code)
		}
		issuer.Set(behavior{})
		id, err := c.PollDevice(t.Context(), attempt)
		require.NoError(t, err)
		assert.Equal(t, "ann", id.Name(""))
	}
}

func TestClaims(t *testing.T) {
	id := &Identity{claims: claims{
		"sub": "u-1", "email": "ann@example.com", "run": 12345678901.0, "protected": true, "https://example.com/groups": []any{"a", claims{}, "b"},
		"realm_access": claims{"roles": []any{"metal"}}, "kubernetes.io": claims{"namespace": "metal3"}, "_claim_names": claims{"groups": "src1"},
		"nick": "a\x1b[2J\nb",
	}}
	for claim, want := range map[string][]string{
		"realm_access.roles": {"metal"}, "kubernetes.io.namespace": {"metal3"}, "https://example.com/groups": {"a", "b"}, "run": {"12345678901"},
		"protected": {"true"}, "email": nil, "realm_access": nil, "sub.x": nil, "": nil,
	} {
		assert.Equal(t, want, id.Values(claim), claim)
	}
	assert.Equal(t, "u-1", id.Name(""), "an address that is not verified names nobody")
	id.claims["email_verified"] = true
	assert.Equal(t, "ann@example.com", id.Name("missing"))
	assert.Equal(t, "a [2J b", id.Name("nick"))
	assert.True(t, id.Withheld("groups"))
	assert.False(t, id.Withheld("roles"))
}

func TestCheckURL(t *testing.T) {
	for address, ok := range map[string]bool{
		"https://login.example/realms/a": true, "http://127.0.0.1:8080": true, "http://localhost": true, "http://[::1]:1": true,
		"http://login.example": false, "http://localhost.example": false, "login.example": false, "https://u:p@login.example": false, "": false,
	} {
		assert.Equal(t, ok, CheckURL(address) == nil, address)
	}
}

func TestProbes(t *testing.T) {
	c, issuer := newClient(t)
	issuer.Set(behavior{Redirect: redirect, Ahead: time.Hour})
	d, err := c.Describe(t.Context(), issuer.URL)
	require.NoError(t, err)
	assert.Equal(t, 1, d.Keys)
	assert.Equal(t, time.Hour, d.Ahead.Round(10*time.Minute))
	for address, want := range map[string]Verdict{redirect: Accepted, "https://other.example/ui/": Refused} {
		verdict, err := c.ProbeRedirect(t.Context(), address)
		require.NoError(t, err)
		assert.Equal(t, want, verdict, address)
	}
	assert.Equal(t, Accepted, c.ProbeClient(t.Context(), redirect))
	assert.False(t, c.IgnoresDeviceSecret(t.Context()))
	issuer.Set(behavior{LaxDevices: true})
	assert.True(t, c.IgnoresDeviceSecret(t.Context()))
	c.ClientSecret = "wrong"
	assert.Equal(t, Refused, c.ProbeClient(t.Context(), redirect))
	_, err = c.Describe(t.Context(), issuer.URL+"/")
	assert.ErrorContains(t, err, "calls itself")
}

func TestTheAddressOfAllTenantsIsExplained(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Write([]byte(`{"issuer": "https://login.example/{tenantid}/v2.0"}`))
	}))
	defer server.Close()
	c, _ := newClient(t)
	_, err := c.Describe(t.Context(), server.URL)
	assert.ErrorContains(t, err, "the ID of the company's tenant")
}
