// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"errors"
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
)

func TestExplainNamesRefusedAddressesOnce(t *testing.T) {
	a := &API{URL: "http://c1,http://c2"}
	both := fmt.Errorf("get: %w", errors.Join(syscall.ECONNREFUSED, syscall.ECONNREFUSED))
	require.ErrorIs(t, Explain(both, a), syscall.ECONNREFUSED)
	assert.Regexp(t, "^connection refused at http://c1,http://c2: is a", Explain(both, a).Error())
	require.ErrorContains(t, Explain(errors.Join(both, syscall.EHOSTUNREACH), a), "no route to host")
}

func TestExplainNamesACommandWithoutALeader(t *testing.T) {
	err := Explain(&client.Error{Method: "GET", Status: 503, Unchanged: true, Text: "There is no leader."}, &API{})
	require.ErrorContains(t, err, "ferrite cluster members")
	assert.Equal(t, 503, client.Status(err))
}

func TestExplainTellsARefusedTokenFromAMissingOne(t *testing.T) {
	refused := &client.Error{Status: 401, Text: "The request you have made requires authentication."}
	t.Setenv("FERRITE_API_TOKEN", "")
	require.ErrorContains(t, Explain(refused, &API{}), "authentication: sign in with --user")
	t.Setenv("FERRITE_API_TOKEN", "old")
	err := Explain(refused, &API{})
	require.ErrorContains(t, err, "may have expired")
	assert.Equal(t, 401, client.Status(err))
}

func TestStaleIsToldOnce(t *testing.T) {
	var b strings.Builder
	tell := warnStale(&b)
	tell(31 * time.Second)
	tell(32 * time.Second)
	if got := b.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "what was known 31s ago") {
		t.Errorf("told %q, wanted one line", got)
	}
}

func TestAPIAddresses(t *testing.T) {
	assert.Equal(t, []string{"https://u:a,b@c1", "https://c2", "https://c3"}, Addresses("https://u:a,b@c1, https://c2 https://c3,\n"))
	assert.NotContains(t, WithoutPassword("https://u:secret@c1 https://u:secret@c2"), "secret")
}

func TestPasswordsInURLsAreHidden(t *testing.T) {
	for in, want := range map[string]string{
		"nats://ann:secret@a:1,nats://bob:hidden@b:2": "nats://ann:xxxxx@a:1,nats://bob:xxxxx@b:2",
		"nats://a:1": "nats://a:1", "": "", "user@host": "user@host",
		"nats://token@a:1,tls://token@b:2": "nats://xxxxx@a:1,tls://xxxxx@b:2",
		"https://ann@a":                    "https://ann@a",
	} {
		if got := WithoutPassword(in); got != want {
			t.Errorf("%q became %q, wanted %q", in, got, want)
		}
	}
}

func TestAConflictBeginsWithItsCause(t *testing.T) {
	err := Explain(&client.Error{Status: 409, Text: "No update was started."}, &API{})
	require.EqualError(t, err, "No update was started.")
	assert.Equal(t, 409, client.Status(err))
}

func TestAnAPITokenIsSentWithoutAPassword(t *testing.T) {
	for token, wantPassword := range map[string]bool{"ferrite_ci_A": false, "ferrite-session_A": false, "of-keystone": true} {
		t.Setenv("FERRITE_API_TOKEN", token)
		access, err := (&API{URL: "http://ann:secret@127.0.0.1:1"}).Resolve()
		require.NoError(t, err)
		assert.Equal(t, wantPassword, access.user != "", token)
	}
}

func TestAnEmptyTokenIsNotReplacedByThePassword(t *testing.T) {
	for _, token := range []string{"", " \n"} {
		t.Setenv("FERRITE_API_TOKEN", token)
		_, err := (&API{URL: "http://ann:secret@127.0.0.1:1"}).Resolve()
		require.ErrorContains(t, err, "FERRITE_API_TOKEN is empty")
	}
}
