// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/valyala/fasthttp"
)

const getRoot = "GET / HTTP/1.1\r\nHost: h\r\n\r\n"

func TestAStalledClientDoesNotHoldUpTheShutdown(t *testing.T) {
	t.Parallel()
	megabyte := make([]byte, 1<<20)
	const beyondSocketBuffers = 32
	for name, c := range map[string]struct {
		request string
		handle  fasthttp.RequestHandler
	}{
		"a reader of a body": {getRoot, func(ctx *fasthttp.RequestCtx) { ctx.SetBody(slices.Repeat(megabyte, beyondSocketBuffers)) }},
		"a reader of parts": {getRoot, func(ctx *fasthttp.RequestCtx) {
			assert.NoError(t, ConnOf(ctx.Conn()).SendParts(ctx, slices.Repeat([][]byte{megabyte}, beyondSocketBuffers)))
		}},
		"a sender": {"POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 100\r\n\r\nhalf", func(ctx *fasthttp.RequestCtx) {
			_, err := io.ReadAll(ctx.RequestBodyStream())
			assert.Error(t, err)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			arrived := make(chan struct{})
			g, client := dialGate(t, func(ctx *fasthttp.RequestCtx) {
				close(arrived)
				c.handle(ctx)
			})
			_, err := io.WriteString(client, c.request)
			require.NoError(t, err)
			<-arrived

			ctx, cancel := context.WithTimeout(t.Context(), g.Limits().WriteTimeout/2)
			defer cancel()
			assert.NoError(t, g.Shutdown(ctx))
		})
	}
}

func TestAShutdownWaitsForASlowReader(t *testing.T) {
	t.Parallel()
	const parts = 160 // reading them takes well over stallGrace, beyond what the sockets hold
	part := make([]byte, 256<<10)
	for name, handle := range map[string]fasthttp.RequestHandler{
		"a body": func(ctx *fasthttp.RequestCtx) { ctx.SetBody(slices.Repeat(part, parts)) },
		"parts": func(ctx *fasthttp.RequestCtx) {
			assert.NoError(t, ConnOf(ctx.Conn()).SendParts(ctx, slices.Repeat([][]byte{part}, parts)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g, client := dialGate(t, handle)
			require.NoError(t, client.(*net.TCPConn).SetReadBuffer(len(part)))
			_, err := io.WriteString(client, getRoot)
			require.NoError(t, err)
			answer, err := http.ReadResponse(bufio.NewReader(client), nil)
			require.NoError(t, err)
			defer answer.Body.Close()

			ended := make(chan error, 1)
			go func() { ended <- g.Shutdown(t.Context()) }()
			pace := time.Tick(stallGrace * 5 / 3 / parts)
			for range parts {
				<-pace
				_, err := io.CopyN(io.Discard, answer.Body, int64(len(part)))
				require.NoError(t, err)
			}
			assert.NoError(t, <-ended)
		})
	}
}

func TestAShutdownWaitsForASlowAnswer(t *testing.T) {
	t.Parallel()
	arrived := make(chan struct{})
	g, client := dialGate(t, func(ctx *fasthttp.RequestCtx) {
		close(arrived)
		<-time.After(stallGrace + time.Second)
		ctx.SetStatusCode(http.StatusAccepted)
	})
	_, err := io.WriteString(client, getRoot)
	require.NoError(t, err)
	<-arrived
	require.NoError(t, g.Shutdown(t.Context()))

	answer, err := http.ReadResponse(bufio.NewReader(client), nil)
	require.NoError(t, err)
	require.NoError(t, answer.Body.Close())
	assert.Equal(t, http.StatusAccepted, answer.StatusCode)
}
