// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package keystone

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/openstack/keystone/keystonetest"
)

// start returns a validator whose clock moves only by the returned function.
func start(t *testing.T, change ...func(*Config)) (*keystonetest.Server, *Validator, func(time.Duration)) {
	t.Helper()
	k := keystonetest.Start(t)
	cfg := Config{AuthURL: k.URL, User: "service@service", Password: keystonetest.Password, Project: "service", Timeout: time.Minute, CacheTime: time.Minute}
	for _, f := range change {
		f(&cfg)
	}
	v, err := NewValidator(cfg)
	require.NoError(t, err)
	t.Cleanup(v.Close)
	now := time.Now()
	v.now = func() time.Time { return now }
	return k, v, func(d time.Duration) { now = now.Add(d) }
}

func check(v *Validator, token string) error {
	_, err := v.Validate(token)
	return err
}

func TestManyRequestsCostOneValidation(t *testing.T) {
	k, v, _ := start(t)
	token := k.Token("member@blue")
	var all sync.WaitGroup
	for range 50 {
		all.Go(func() {
			got, err := v.Validate(token)
			if err != nil {
				t.Error(err)
				return
			}
			assert.Equal(t, "blue-id", got.ProjectID)
			assert.Equal(t, []string{"member", "reader"}, got.Roles)
			for _, bad := range []string{"unknown", "", "a\nb", strings.Repeat("a", maxToken+1)} {
				assert.ErrorIs(t, check(v, bad), ErrInvalid)
			}
		})
	}
	all.Wait()
	assert.EqualValues(t, 1, k.Logins.Load())
	assert.EqualValues(t, 2, k.Validations.Load())
}

func TestCacheEndsWithItsTimeOrTheToken(t *testing.T) {
	k, v, pass := start(t)
	token := k.Token("member@blue")
	require.NoError(t, check(v, token))
	k.Revoke("member@blue")
	require.NoError(t, check(v, token))
	pass(time.Minute)
	require.ErrorIs(t, check(v, token), ErrInvalid)

	v.cfg.CacheTime, token = 24*time.Hour, k.Token("member@blue")
	require.NoError(t, check(v, token))
	pass(2 * time.Hour)
	require.ErrorIs(t, check(v, token), ErrInvalid)
}

func TestOutageAndRevokedServiceToken(t *testing.T) {
	k, v, _ := start(t)
	known, fresh := k.Token("member@blue"), k.Token("admin@system")
	require.NoError(t, check(v, known))
	k.Down.Store(true)
	require.NoError(t, check(v, known))
	require.ErrorContains(t, check(v, fresh), "503")
	k.Down.Store(false)
	k.Revoke("service@service")
	require.NoError(t, check(v, fresh))
	assert.EqualValues(t, 2, k.Logins.Load())
}

func TestBadAccountIsNotTheClientsFault(t *testing.T) {
	k, v, _ := start(t, func(c *Config) { c.Password = "wrong" })
	for range 3 {
		require.ErrorContains(t, check(v, k.Token("member@blue")), "(section keystone_authtoken) with 401")
	}
	assert.EqualValues(t, 1, k.Logins.Load())
	k, v, _ = start(t, func(c *Config) { c.User = "member@service" })
	require.ErrorContains(t, check(v, k.Token("member@blue")), "needs the role service")
}

// answering returns a validator whose Keystone signs it in, in the domain "own", and then answers every validation with a text.
func answering(t *testing.T, text string) *Validator {
	k := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			fmt.Fprint(w, text)
			return
		}
		w.Header().Set("X-Subject-Token", "ours")
		w.WriteHeader(http.StatusCreated)
		fmt.Fprint(w, inDomain("own", "2100-01-01T00:00:00.000000"))
	}))
	t.Cleanup(k.Close)
	_, v, _ := start(t, func(c *Config) { c.AuthURL = k.URL })
	return v
}

func TestASelfSignedKeystoneNeedsInsecure(t *testing.T) {
	behind, err := url.Parse(answering(t, inDomain("own", "2100-01-01T00:00:00Z")).cfg.AuthURL)
	require.NoError(t, err)
	k := httptest.NewTLSServer(httputil.NewSingleHostReverseProxy(behind))
	t.Cleanup(k.Close)
	overTLS := func(c *Config) { c.AuthURL = k.URL }

	_, strict, _ := start(t, overTLS)
	require.Error(t, check(strict, "token"))
	_, lax, _ := start(t, overTLS, func(c *Config) { c.Insecure = true })
	require.NoError(t, check(lax, "token"))
}

func inDomain(id, expires string) string {
	return fmt.Sprintf(`{"token":{"user":{"name":"a"},"project":{"domain":{"id":%q}},"expires_at":%q}}`, id, expires)
}

func TestProjectOfAnotherDomainIsMarked(t *testing.T) {
	for domain, want := range map[string]bool{"own": true, "another": false} {
		got, err := answering(t, inDomain(domain, "2100-01-01T00:00:00Z")).Validate("token")
		require.NoError(t, err)
		assert.Equal(t, want, got.ServiceDomain)
	}
}

func TestExpiryWithoutAZoneIsUTC(t *testing.T) {
	for _, expires := range []string{"2100-01-01T02:00:00.000000", "2100-01-01T02:00:00", "2100-01-01T02:00:00.000000Z", "2100-01-01T03:00:00+01:00"} {
		got, err := answering(t, inDomain("own", expires)).Validate("token")
		require.NoError(t, err)
		assert.Equal(t, time.Date(2100, 1, 1, 2, 0, 0, 0, time.UTC), got.Expires.UTC())
	}
}

func TestAnswersThatAreNoToken(t *testing.T) {
	for _, text := range []string{"", "<html>", "{}", `{"token":{"user":{"name":"a"}}}`, `{"token":{"expires_at":"2100-01-01T00:00:00Z"}}`} {
		assert.ErrorContains(t, check(answering(t, text), "token"), "describes no token")
	}
}

func TestTokenWithVeryManyAccessRulesIsNotCached(t *testing.T) {
	k, v, _ := start(t)
	token := k.Limited("member@blue", slices.Repeat([]string{"GET /v1/nodes"}, 300)...)
	for range 2 {
		require.NoError(t, check(v, token))
	}
	assert.EqualValues(t, 2, k.Validations.Load())
}

func TestKeystoneBelowAPathThatLooksLikeAVersion(t *testing.T) {
	k := keystonetest.Start(t)
	proxy := httptest.NewServer(http.StripPrefix("/v1/identity", k.Config.Handler))
	t.Cleanup(proxy.Close)
	for _, path := range []string{"/v1/identity", "/v1/identity/v3/"} {
		_, v, _ := start(t, func(c *Config) { c.AuthURL = proxy.URL + path })
		assert.NoError(t, check(v, k.Token("member@blue")), path)
	}
}

// net/http goes on opening a connection after its call has given up.
func TestCallsThatGiveUpLeaveFewConnectionsToASilentKeystone(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = silent.Close() })
	var opened atomic.Int32
	go func() {
		for {
			conn, err := silent.Accept()
			if err != nil {
				return
			}
			opened.Add(1)
			context.AfterFunc(t.Context(), func() { _ = conn.Close() })
		}
	}()
	_, v, _ := start(t, func(c *Config) { c.AuthURL, c.Timeout = "https://"+silent.Addr().String(), time.Hour })
	for range 3 * maxConnections {
		_, err := v.SignIn(Login{User: "a", Password: "b"}, time.Now().Add(3*time.Millisecond))
		require.Error(t, err)
	}
	assert.LessOrEqual(t, int(opened.Load()), maxConnections)
}
