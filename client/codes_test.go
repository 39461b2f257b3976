// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client_test

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
	"ferrite/node"
)

func TestErrorsHaveCodes(t *testing.T) {
	unreached := &net.OpError{Op: "dial", Err: io.EOF}
	for want, err := range map[string]error{
		" ":                             nil,
		"of_a_later_release later":      &client.Error{Status: 409, ErrorCode: "of_a_later_release", Retry: "later"},
		"not_done later":                &client.Error{Status: 503, Unchanged: true},
		"unreachable later":             &url.Error{Err: errors.Join(unreached, unreached)},
		"outcome_unknown if_idempotent": &url.Error{Err: errors.Join(unreached, io.EOF)},
	} {
		assert.Equal(t, want, client.CodeOf(err)+" "+client.RetryOf(err))
	}
}

func TestAFailedWaitInvitesNoSecondRequest(t *testing.T) {
	for want, status := range map[string]int{"operation_failed": 200, "unconfirmed": 429} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			_, _ = io.WriteString(w, `{"provision_state": "deploy failed"}`)
		}))
		_, err := client.New(server.URL).WaitProvision(t.Context(), "n1", node.Active)
		server.Close()

		assert.Equal(t, want, client.CodeOf(err))
	}
}
