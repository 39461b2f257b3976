// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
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
