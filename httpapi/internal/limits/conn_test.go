// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import (
	"bufio"
	"bytes"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/valyala/fasthttp"
)

// countedWrites adds up the bytes that pass through a connection's Write, which a writev avoids.
type countedWrites struct {
	io.ReadWriter
	bytes *atomic.Int64
}

func (c countedWrites) Write(p []byte) (int, error) {
	c.bytes.Add(int64(len(p)))
	return c.ReadWriter.Write(p)
}

// dialGate serves a handler on loopback, and returns its gate and a connection to it.
func dialGate(t *testing.T, handler fasthttp.RequestHandler) (*Gate, net.Conn) {
	t.Helper()
	g, err := NewGate(Limits{}, nil, slog.New(slog.DiscardHandler), handler)
	require.NoError(t, err)

	ln, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = ln.Close() })
	go func() { _ = g.Serve(ln) }()

	client, err := net.Dial("tcp", ln.Addr().String())
	require.NoError(t, err)
	t.Cleanup(func() { _ = client.Close() })
	require.NoError(t, client.SetDeadline(time.Now().Add(time.Minute)))
	return g, client
}

func TestPartsBypassTheWriteBufferAndKeepTheirTurn(t *testing.T) {
	parts := make([][]byte, 1000)
	for i := range parts {
		parts[i] = bytes.Repeat([]byte{'a' + byte(i%26)}, 3000)
	}
	page := bytes.Join(parts, nil)

	var copied atomic.Int64
	_, client := dialGate(t, func(ctx *fasthttp.RequestCtx) {
		c := ConnOf(ctx.Conn())
		if ctx.ConnRequestNum() == 1 {
			c.rw = countedWrites{c.rw, &copied}
		}
		if string(ctx.Path()) == "/page" {
			assert.NoError(t, c.SendParts(ctx, parts))
			return
		}
		ctx.SetBody(ctx.Path())
	})

	// The requests are pipelined, so the first answer is still in the write buffer when the page is sent.
	const rest = " HTTP/1.1\r\nHost: h\r\n\r\n"
	_, err := io.WriteString(client, "GET /before"+rest+"GET /page"+rest+"GET /after"+rest)
	require.NoError(t, err)

	answers := bufio.NewReader(client)
	for i, want := range [][]byte{[]byte("/before"), page, []byte("/after")} {
		answer, err := http.ReadResponse(answers, nil)
		require.NoError(t, err)
		body, err := io.ReadAll(answer.Body)
		require.NoError(t, err)
		require.NoError(t, answer.Body.Close())
		require.True(t, bytes.Equal(want, body), "the body of answer %d", i+1)
	}
	assert.Less(t, copied.Load(), int64(1000), "only headers and the two small bodies are copied")
}
