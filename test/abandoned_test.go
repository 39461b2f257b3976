// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// rawRequest is a request on a connection of its own.
type rawRequest struct {
	t    *testing.T
	conn *net.TCPConn
}

// sendPowerOn sends the request for a node, and does not wait for the answer.
func (s *site) sendPowerOn(name string) rawRequest {
	s.t.Helper()
	conn, err := new(net.Dialer).DialContext(s.t.Context(), "tcp", strings.TrimPrefix(s.api, "http://"))
	require.NoError(s.t, err)
	s.t.Cleanup(func() { _ = conn.Close() })
	require.NoError(s.t, conn.SetDeadline(time.Now().Add(longPatience)))

	url := fmt.Sprintf("%s/v1/nodes/%s/states/power", s.api, name)
	request, err := http.NewRequestWithContext(s.t.Context(), http.MethodPut, url, strings.NewReader(`{"target": "power on"}`))
	require.NoError(s.t, err)
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("X-OpenStack-Ironic-API-Version", "latest")
	require.NoError(s.t, request.Write(conn))
	return rawRequest{s.t, conn.(*net.TCPConn)}
}

// hangUp looks to the server like a closed connection, and still lets the test read the answer.
func (r rawRequest) hangUp() rawRequest {
	require.NoError(r.t, r.conn.CloseWrite())
	return r
}

// answer returns the status, and whether the answer says that nothing was changed.
func (r rawRequest) answer() (status int, unchanged bool) {
	response, err := http.ReadResponse(bufio.NewReader(r.conn), nil)
	require.NoError(r.t, err)
	defer response.Body.Close()
	return response.StatusCode, response.Header.Get("Ferrite-Unchanged") != ""
}

// The client of a paused conductor gives up, and may go on through another one. Its old request must not undo what it does there.
func TestAPausedConductorDropsAChangeThatWasGivenUp(t *testing.T) {
	t.Parallel()
	f := newFarm(t, 3)
	s := newSite(t, "--ipmi-min-command-interval", "0")
	for i, name := range []string{"given-up", "awaited", "prompt"} {
		s.enroll(name, f.driverInfo(i))
	}

	s.p.halt()
	givenUp := s.sendPowerOn("given-up").hangUp()
	awaited := s.sendPowerOn("awaited")
	time.Sleep(6 * time.Second) // as long as our own client waits for a silent conductor
	s.p.signal(syscall.SIGCONT)

	status, unchanged := givenUp.answer()
	assert.Equal(t, http.StatusServiceUnavailable, status, "the request that was given up")
	assert.True(t, unchanged)
	status, _ = awaited.answer()
	assert.Equal(t, http.StatusAccepted, status, "the request whose client still waits")
	status, _ = s.sendPowerOn("prompt").hangUp().answer()
	assert.Equal(t, http.StatusAccepted, status, "a client that closes its side at once, as netcat can")

	s.await("awaited", power("power on"))
	s.await("prompt", power("power on"))
	assert.Empty(t, f.commands(0))
}
