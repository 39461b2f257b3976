// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package readonly

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc/redfish/http1"
)

// Package bmccheck tests the filter below the real drivers. These tests have the links and answers that no simulator gives.

const sessions = "/redfish/v1/SessionService/Sessions"

func login(path string) http1.Request {
	return http1.Request{Method: "POST", Target: path, Body: []byte(`{"UserName":"u","Password":"p"}`)}
}

// passes reports whether a request is sent. Status 0 stands for a lost answer.
func passes(t *testing.T, f *Redfish, r http1.Request, status int, location string) (sent bool) {
	t.Helper()
	err := f.Intercept(&r, func() (*http1.Reader, error) {
		sent = true
		var answer http1.Reader
		if status == 0 {
			return &answer, errors.New("EOF")
		}
		text := fmt.Sprintf("HTTP/1.1 %d x\r\nLocation: %s\r\nContent-Length: 0\r\n\r\n", status, location)
		require.NoError(t, answer.Read(strings.NewReader(text), 0))
		return &answer, nil
	})
	assert.Equal(t, sent && status != 0, err == nil, "%v", err)
	return sent
}

func TestALoginIsNoWayToAnAction(t *testing.T) {
	for _, path := range []string{
		"/redfish/v1/Managers/1/Actions/Manager.Reset", sessions + "/../../Managers/1/Actions/Manager.Reset", "/redfish/v1/Reset?/Sessions",
		"/redfish/v1/Systems/1/Actions/ComputerSystem.Reset/Sessions",
	} {
		assert.False(t, passes(t, new(Redfish), login(path), 200, ""), path)
	}
	for _, body := range []string{"", `{"ResetType":"ForceOff"}`, `{"UserName":"u","Password":"p","RoleId":"Administrator"}`} {
		assert.False(t, passes(t, new(Redfish), http1.Request{Method: "POST", Target: sessions, Body: []byte(body)}, 200, ""), body)
	}
	for _, method := range []string{"PUT", "PATCH", "DELETE", "get"} {
		r := login(sessions)
		r.Method = method
		assert.False(t, passes(t, new(Redfish), r, 200, ""), method)
	}
}

func TestOnlyItsOwnSessionIsDeleted(t *testing.T) {
	for location, deleted := range map[string]bool{
		sessions + "/7": true, sessions + "/admin5f3.a/": true, "/redfish/v1/Sessions/7": true,
		sessions: false, sessions + "/..": false, sessions + "/%2e%2e": false, "/redfish/v1/Systems/1/Storage/1/Volumes/1": false,
	} {
		var f Redfish
		require.True(t, passes(t, &f, login(sessions), 201, location))
		assert.False(t, passes(t, &f, http1.Request{Method: "DELETE", Target: sessions + "/8"}, 204, ""), "the session of another client")
		assert.Equal(t, deleted, passes(t, &f, http1.Request{Method: "DELETE", Target: location}, 204, ""), location)
	}
}

func TestNoPasswordFollowsAFailedLogin(t *testing.T) {
	basic := http1.Request{Method: "GET", Target: "/redfish/v1/Systems", Credential: "Authorization: Basic dTpw"}
	for status, again := range map[int]bool{0: false, 400: false, 401: false, 403: false, 500: false, 200: true, 307: true, 405: true, 503: true} {
		for _, first := range []http1.Request{login(sessions), basic} {
			var f Redfish
			require.True(t, passes(t, &f, first, status, ""))
			assert.Equal(t, again, passes(t, &f, basic, 200, ""), "Basic after %s with %d", first.Method, status)
			assert.Equal(t, again, passes(t, &f, login(sessions), 201, ""), "a login after %s with %d", first.Method, status)
		}
	}
	var f Redfish
	passes(t, &f, basic, 200, "")
	passes(t, &f, basic, 403, "")
	assert.True(t, passes(t, &f, basic, 200, ""), "a forbidden resource says nothing about a password that has worked")
}
