// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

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
		c := newSerialConsole()
		c.SetArgs([]string{"n1", "--linger", "1h", "--api", api.URL})
		c.SetIn(strings.NewReader("cd /tmp\n"))
		c.SetOut(io.Discard)
		c.SetErr(io.Discard)
		require.ErrorIs(t, c.ExecuteContext(ctx), errInputLost)
	}
}

func TestConsoleSearchNamesNodesWithoutAConsole(t *testing.T) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"total":1,"consoles":[{"name":"n1"}]}`)
	}))
	defer api.Close()
	_, _, text := ferrite("console", "n[1-4]", "--grep", "panic", "--api", api.URL)
	assert.Contains(t, text, "its console is not enabled: n[2-4]")
}

func TestConsoleUsage(t *testing.T) {
	api := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("it asked for %s", r.URL) }))
	defer api.Close()
	for args, want := range map[string]string{
		"a b": "needs one node", "a[1-2] --log": "needs one node", "--replay": "needs one node", "--enable": "no node is named",
		"a --log --replay": "--replay does not go with --log", "a --since 1h": "does not go with a connection", "a -r --steal": "does not go with",
		"a --export gif": "wanted cast", "--grep (": "missing closing", "--grep=": "is empty", "a --replay --speed NaN": "--speed",
		"a -e b": "--escape", "a --enable=false": "takes no value", "a b --send reboot": "say --yes",
	} {
		code, _, text := ferrite(strings.Fields("console --api " + api.URL + " " + args)...)
		assert.Equal(t, exitUsage, code, args)
		assert.Contains(t, text, want, args)
	}
}
