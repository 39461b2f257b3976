// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package keystone

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/keystone/keystonetest"
)

// start returns a validator whose clock moves only by the returned function.
func start(t *testing.T) (*keystonetest.Server, *Validator, func(time.Duration)) {
	t.Helper()
	k := keystonetest.Start(t)
	v, err := NewValidator(Config{AuthURL: k.URL, User: "service@service", Password: keystonetest.Password, Project: "service", Timeout: time.Minute, CacheTime: time.Minute})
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
	k, v, pass := start(t)
	v.cfg.Password = "wrong"
	for range 3 {
		require.ErrorContains(t, check(v, k.Token("member@blue")), "account in keystone_authtoken: Keystone answered 401")
	}
	assert.EqualValues(t, 1, k.Logins.Load())
	pass(loginPause)
	v.cfg.User, v.cfg.Password = "member@service", keystonetest.Password
	require.ErrorContains(t, check(v, k.Token("member@blue")), "needs the role service")
}

func TestProjectOfAnotherDomainIsMarked(t *testing.T) {
	k, v, _ := start(t)
	for _, want := range []bool{true, false} {
		got, err := v.Validate(k.Token("service@service"))
		require.NoError(t, err)
		assert.Equal(t, want, got.ServiceDomain)
		v.own.domain = "another"
	}
}

func TestAnswersThatAreNoToken(t *testing.T) {
	for _, text := range []string{"", "<html>", "{}", `{"token":{"user":{"name":"a"}}}`} {
		_, err := parseToken([]byte(text))
		assert.ErrorContains(t, err, "describes no token")
	}
}
