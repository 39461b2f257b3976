// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	sdk "ferrite/client"
	"ferrite/httpapi"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

const pythonWatcher = `
import sys, requests
for line in requests.get(sys.argv[1], stream=True, verify=False).iter_lines():
    if line.startswith(b"data:"):
        print(line.decode(), flush=True)
`

func TestPythonAndGoSeeEachEventOfAWatchAtOnce(t *testing.T) {
	slow.Test(t, "it needs python3-requests")
	borrowed := httptest.NewTLSServer(http.NotFoundHandler()) // only for its certificate
	defer borrowed.Close()

	for scheme, config := range map[string]*tls.Config{"http": nil, "https": {Certificates: borrowed.TLS.Certificates}} {
		t.Run(scheme, func(t *testing.T) {
			w := newWorld(t, func(c *httpapi.Config) { c.TLS = config })
			ln, err := net.Listen("tcp", "127.0.0.1:0")
			require.NoError(t, err)
			go func() { _ = w.api.Serve(ln) }()
			base := scheme + "://" + ln.Addr().String()
			api := sdk.New(base, sdk.WithHTTPClient(borrowed.Client()))

			ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
			defer cancel()
			python := exec.CommandContext(ctx, "/usr/bin/python3", "-c", pythonWatcher, base+"/v1/x/watch?fields=name")
			out, err := python.StdoutPipe()
			require.NoError(t, err)
			require.NoError(t, python.Start())
			lines := bufio.NewScanner(out)
			require.True(t, lines.Scan(), "the greeting")

			created := 0
			for m, err := range api.Watch(ctx, sdk.WatchQuery{}) {
				require.NoError(t, err)
				if created > 0 {
					require.Len(t, m.Changes, 1)
					require.True(t, lines.Scan())
					assert.Contains(t, lines.Text(), m.Changes[0].UUID)
				}
				if created++; created > 3 {
					break
				}
				require.NoError(t, api.Do(ctx, http.MethodPost, "/v1/nodes", map[string]any{"driver": "fake-hardware"}, nil))
			}

			api.Close()
			require.NoError(t, w.api.Shutdown(ctx))
			assert.NoError(t, python.Wait(), "the stream has a proper end")
		})
	}
}

func TestAWatchHasChunksOnlyForHTTP11(t *testing.T) {
	w := newWorld(t)
	var answers []*http.Response
	for _, version := range []string{"1.1", "1.0"} {
		conn, err := w.ln.Dial()
		require.NoError(t, err)
		defer conn.Close()
		_, err = fmt.Fprintf(conn, "GET /v1/x/watch HTTP/%s\r\nHost: h\r\n\r\n", version)
		require.NoError(t, err)
		answer, err := http.ReadResponse(bufio.NewReader(conn), nil) //nolint:bodyclose // it ends with the connection
		require.NoError(t, err)
		answers = append(answers, answer) //nolint:bodyclose // likewise
	}
	assert.Equal(t, []string{"chunked"}, answers[0].TransferEncoding)
	assert.Empty(t, answers[1].TransferEncoding)

	id := w.create(`{"driver":"fake-hardware"}`)
	for _, answer := range answers {
		var events strings.Builder
		for !strings.Contains(events.String(), id) || !strings.HasSuffix(events.String(), "\n\n") {
			_, err := io.CopyN(&events, answer.Body, 1)
			require.NoError(t, err)
		}
		assert.Regexp(t, `^(id: \d+\ndata: \{.*\}\n\n){2}$`, events.String())
	}
}
