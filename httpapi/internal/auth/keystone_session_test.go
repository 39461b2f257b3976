// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"encoding/base64"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/limits"
	"ferrite/internal/openstack/keystone"
	"ferrite/internal/openstack/keystone/keystonetest"
	"ferrite/node/inventory/wire"
)

// withPassword returns a sign-in.
func withPassword() Credentials {
	c := Credentials{Header: &fasthttp.RequestHeader{}, From: netip.MustParseAddr("192.0.2.1"), Query: &fasthttp.Args{}}
	c.Header.Set("Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte("admin@system:"+keystonetest.Password)))
	c.Query.Set("system", "all")
	return c
}

func TestSignInThatGetsNoTurnEndsAtItsDeadline(t *testing.T) {
	server := keystonetest.Start(t)
	synctest.Test(t, func(t *testing.T) {
		v, err := keystone.NewValidator(keystone.Config{AuthURL: server.URL, User: "u", Password: "p", Project: "service", Timeout: time.Minute})
		require.NoError(t, err)
		k, c := &tokens{validator: v, log: slog.New(slog.DiscardHandler), backoff: newBackoff()}, withPassword()
		leave, _ := k.turns.Enter(limits.AddressKey(c.From), 0)
		defer leave()
		began := time.Now()
		_, err = k.signIn(c)
		var refusal *wire.Refusal
		require.ErrorAs(t, err, &refusal)
		assert.Equal(t, http.StatusServiceUnavailable, refusal.Status)
		assert.Equal(t, time.Minute, time.Since(began))
	})
	assert.Zero(t, server.Logins.Load(), "a password is never tried out of turn")
}

// Fernet tokens have about 250 bytes, and JWS tokens about 500.
func TestTokenMustFitIntoACookie(t *testing.T) {
	k := &tokens{signer: func() [][]byte { return [][]byte{[]byte("key")} }}
	for size, fits := range map[int]bool{2900: true, 3100: false} {
		_, err := k.Open(withPassword().Header, Caller{Token: strings.Repeat("t", size), Expires: time.Now().Add(time.Hour)}, true)
		assert.Equal(t, fits, err == nil, "%d bytes: %v", size, err)
	}
}
