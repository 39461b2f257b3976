// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

const putMaintenance = "PUT /v1/nodes/" + sampleNode + "/maintenance HTTP/1.1\r\nHost: h\r\n"

func TestARequestThatIsCutOffIsNotCarriedOut(t *testing.T) {
	const chunked = putMaintenance + "Transfer-Encoding: chunked\r\n\r\n"
	const provision = "PUT /v1/nodes/" + sampleNode + "/states/provision HTTP/1.1\r\nHost: h\r\n"

	for name, request := range map[string]string{
		"before the first chunk": chunked,
		"within a chunk":         chunked + "9\r\n{}",
		"before the last chunk":  chunked + "2\r\n{}\r\n",
		"short":                  putMaintenance + "Content-Length: 9\r\n\r\n{}",
		"large and short":        provision + "Content-Length: 2000000\r\n\r\n" + `{"target":"manage"}`,
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.seed()
			before := w.want(200, "GET", "/v1/nodes/"+sampleNode, "").text

			c := dial(t, w.real()).send(request)
			require.NoError(t, c.Conn.(*net.TCPConn).CloseWrite())
			status, text, _ := c.next()
			assert.Equal(t, http.StatusBadRequest, status)
			assert.Contains(t, text, "cut off")
			assert.Equal(t, before, w.want(200, "GET", "/v1/nodes/"+sampleNode, "").text)
		})
	}
}

func TestExpectIsReadInAnyCase(t *testing.T) {
	w := newWorld(t)
	w.seed()
	c := dial(t, w.real())

	status, _, _ := c.send(putMaintenance, "Expect: 100-Continue\r\nContent-Length: 2\r\n\r\n").next()
	require.Equal(t, http.StatusContinue, status)
	status, _, _ = c.send("{}").next()
	assert.Equal(t, http.StatusAccepted, status)
}

func TestAnUnreadBodyIsNotTakenForARequest(t *testing.T) {
	c := dial(t, newWorld(t).real())
	c.send("GET /healthz HTTP/1.1\r\nHost: h\r\nContent-Length: ", strconv.Itoa(len(get)), "\r\n\r\n", get)
	require.NoError(t, c.Conn.(*net.TCPConn).CloseWrite())
	assert.Equal(t, 1, strings.Count(c.closed(), "HTTP/1.1 "))
}

func TestAStopClosesASilentConnection(t *testing.T) {
	slow.Costly(t) // a new connection has five seconds for its request
	w := newWorld(t, unhurried)
	c := dial(t, w.real())
	w.idle(1)

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	require.NoError(t, w.api.Shutdown(ctx))
	assert.Empty(t, c.closed())
}

// curl sends both if a script and its wrapper each name one. From 1.79 on, fasthttp refuses that.
func TestTwoContentTypesAreAccepted(t *testing.T) {
	w := newWorld(t)
	w.seed()

	const types = "Content-Type: application/json\r\nContent-Type: application/json; charset=utf-8\r\n"
	status, text, _ := dial(t, w.real()).send(putMaintenance, types, "Content-Length: 2\r\n\r\n{}").next()
	assert.Equal(t, http.StatusAccepted, status, text)
}
