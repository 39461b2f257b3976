// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
)

// steering has one character of each sort that a terminal obeys.
const steering = "a\x1b[31m\a\r\x7f\u009b\u0085\u202e\u2066\u2028é"

func assertInert(t *testing.T, output string) {
	t.Helper()
	assert.NotRegexp(t, `[\x00-\x09\x0b-\x1f\x7f-\x{9f}\x{202e}\x{2066}\x{2028}]`, output)
}

func TestNoErrorSteersTheTerminal(t *testing.T) {
	for _, args := range [][]string{
		{"node", "enroll", "--file", steering},
		{"node", "deploy", "n1", "--image", "http://127.0.0.1:1/a", "--config-drive", steering},
		{"config", "check", "--config", steering},
		{"node", "list", "--" + steering},
	} {
		var out, errOut bytes.Buffer
		assert.NotZero(t, run(args, &out, &errOut))
		assert.Contains(t, errOut.String(), `a\x1b[31m\a`)
		assertInert(t, out.String()+errOut.String())
	}
}
