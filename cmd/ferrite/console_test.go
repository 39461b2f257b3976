// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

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
		"a -e b": "--escape", "a --enable=false": "takes no value", "a b --send reboot": "add --yes",
	} {
		code, _, text := ferrite(strings.Fields("console --api " + api.URL + " " + args)...)
		assert.Equal(t, exitUsage, code, args)
		assert.Contains(t, text, want, args)
	}
}
