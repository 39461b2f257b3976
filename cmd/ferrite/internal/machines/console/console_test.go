// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

func TestConsoleEscapes(t *testing.T) {
	for keys, want := range map[string]string{
		"&.": "<.>", "ls\r&b&I": "ls\r<B><I>", "a &. && b": "a &. && b", "&&.": "&.", "&x": "&x", "&\r&.": "&\r<.>",
		"x\x03&.": "x\x03<.>", "\x05c.": "<.>", "\x05cat": "\x05cat", "ls\x05": "ls\x05", "&§": "&§",
	} {
		e, got := escaper{escape: '&'}, ""
		for _, key := range []byte(keys) {
			send, command := e.feed(key)
			if got += string(send); command != 0 {
				got += "<" + string(command) + ">"
			}
		}
		assert.Equal(t, want, got, "%q", keys)
	}
}

func TestConsolePipeFailsWhenInputIsLost(t *testing.T) {
	for _, answer := range []string{`{"type":"marker","text":"input was dropped","input_lost":true}`, ""} { // "" = the API dies
		api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			status := []byte(`{"type":"status","state":"open","mode":"write"}`)
			if r.Header.Get("Upgrade") == "" {
				_, _ = w.Write(status)
			} else if conn, _, _, err := ws.UpgradeHTTP(r, w); err == nil {
				defer conn.Close()
				_ = wsutil.WriteServerText(conn, status)
				if _, _ = wsutil.ReadClientBinary(conn); answer != "" {
					_ = wsutil.WriteServerText(conn, []byte(answer))
					_, _ = io.Copy(io.Discard, conn)
				}
			}
		}))
		t.Cleanup(api.Close)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		t.Cleanup(cancel)
		c := New(&cmdutil.Env{})
		c.SetArgs([]string{"n1", "--linger", "1h", "--api", api.URL})
		c.SetIn(strings.NewReader("cd /tmp\n"))
		c.SetOut(io.Discard)
		c.SetErr(io.Discard)
		require.ErrorIs(t, c.ExecuteContext(ctx), errInputLost)
	}
}
