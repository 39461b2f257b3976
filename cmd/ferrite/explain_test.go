// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
)

func TestExplainNamesRefusedAddressesOnce(t *testing.T) {
	a := &apiFlags{url: "http://c1,http://c2"}
	both := fmt.Errorf("get: %w", errors.Join(syscall.ECONNREFUSED, syscall.ECONNREFUSED))
	require.ErrorIs(t, explain(both, a), syscall.ECONNREFUSED)
	assert.Regexp(t, "^connection refused at http://c1,http://c2: is a", explain(both, a).Error())
	require.ErrorContains(t, explain(errors.Join(both, syscall.EHOSTUNREACH), a), "no route to host")
}

func TestExplainNamesACommandWithoutALeader(t *testing.T) {
	err := explain(&client.Error{Status: 503, Text: `no leader of the log; the header "Ferrite-Stale: 1" brings an answer`}, &apiFlags{})
	require.ErrorContains(t, err, "ferrite cluster members")
	assert.Equal(t, 503, client.Status(err))
	assert.Regexp(t, notCarriedOut, err.Error(), "commands must still retry it")
}

func TestWaitSaysWhyAConductorIsStarting(t *testing.T) {
	s := &client.Cluster{Members: []client.Member{{Name: "c1", State: "starting"}}, Advice: "no quorum: c1 waits for 2 more"}
	assert.Equal(t, "c1 is starting; no quorum: c1 waits for 2 more", withQuorumAdvice(lacking(s, nil), s, normalStart))
	assert.Equal(t, "c1 is starting", withQuorumAdvice(lacking(s, nil), s, 0))
}

func TestExplainTellsARefusedTokenFromAMissingOne(t *testing.T) {
	refused := &client.Error{Status: 401, Text: "The request you have made requires authentication."}
	t.Setenv("FERRITE_API_TOKEN", "")
	require.ErrorContains(t, explain(refused, &apiFlags{}), "authentication: sign in with --user")
	t.Setenv("FERRITE_API_TOKEN", "old")
	err := explain(refused, &apiFlags{})
	require.ErrorContains(t, err, "may have expired")
	assert.Equal(t, 401, client.Status(err))
}
