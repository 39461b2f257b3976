// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package toyshell

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var start = time.Unix(1000, 0)

func untilIdle(m *Machine) string {
	var all, out []byte
	for now := start; !now.IsZero(); all = append(all, out...) {
		out, now = m.Run(now)
	}
	return string(all)
}

func TestCommands(t *testing.T) {
	for typed, want := range map[string]string{
		"echo 100%\r\n":   "echo 100%\r\n100%\r\nm:~# ",
		"echo aä\x7fb\n":  "echo aä\b \bb\r\nab\r\nm:~# ",
		"x\x15\b\r":       "x\b \b\r\nm:~# ",
		"seq 2\rhostname": "seq 2\r\n1\r\n2\r\nm:~# hostname",
		"seq 0\r":         "seq 0\r\nseq: wanted a number from 1 to 1000000, found \"0\"\r\nm:~# ",
		"ls\r":            "ls\r\nls: command not found; try help\r\nm:~# ",
	} {
		m := Machine{Name: "m"}
		m.Resume()
		m.Type([]byte(typed))
		require.Equal(t, want, untilIdle(&m))
	}
}

func TestPowerAndInterrupt(t *testing.T) {
	m := Machine{Name: "m"}
	m.Type([]byte("ignored"))
	require.Empty(t, untilIdle(&m))
	m.Boot(start, "pxe")
	require.Regexp(t, `(?s)Booting from pxe.*m:~# $`, untilIdle(&m))
	m.Type([]byte("seq 1000000\r"))
	m.Run(start)
	out, _ := m.Run(start.Add(time.Hour))
	require.InDelta(t, maxRun, len(out), 10)
	m.Type([]byte{ctrlC})
	require.Equal(t, "^C\r\nm:~# ", untilIdle(&m))
}
