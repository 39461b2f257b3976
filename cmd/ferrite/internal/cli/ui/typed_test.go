// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/creack/pty"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

// TestMain makes the test binary a command that prints the result of Typed.
func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == "probe" {
		fmt.Printf("typed=%t\n", Typed(os.Stdin, os.Stderr))
		return
	}
	m.Run()
}

func TestOnlyAPersonsCommandIsTyped(t *testing.T) {
	dir := t.TempDir()
	self, err := os.Executable()
	require.NoError(t, err)
	require.NoError(t, os.Symlink(self, filepath.Join(dir, "probe")))
	require.NoError(t, os.Symlink("/bin/sh", filepath.Join(dir, "sudo"))) // with -m it starts a new group, as sudo does with use_pty
	require.NoError(t, os.WriteFile(filepath.Join(dir, "script"), []byte("./probe\n"), 0o600))
	for line, want := range map[string]bool{
		"./probe":                                 true,
		"TERM=dumb ./probe":                       true,
		"./probe | cat":                           true,
		"for n in 1; do ./probe; done":            true,
		"exec ./probe":                            true, // as under ssh -t
		"./sudo -c './probe; :'":                  true,
		"sh script":                               false,
		"bash script":                             false,
		"bash -c './probe; :'":                    false,
		"echo y | ./probe":                        false,
		"./probe </dev/null":                      false,
		"./probe 2>/dev/null":                     false,
		"xargs -a script -n 1 ./probe":            false,
		"./probe & wait":                          false,
		"bash -c 'timeout 60 ./probe; :'":         false,
		`bash -c './sudo -mc "./probe; :"; true'`: false,
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
			defer cancel()
			shell := exec.CommandContext(ctx, "bash", "--norc", "+o", "history", "-i")
			shell.Dir, shell.Env = dir, append(os.Environ(), "HISTFILE=", "GORACE=atexit_sleep_ms=0")
			terminal, err := pty.Start(shell)
			require.NoError(t, err)
			defer terminal.Close()
			fmt.Fprintf(terminal, "%s; exit\n", line)
			screen, _ := io.ReadAll(terminal) // it ends with EIO
			require.NoError(t, shell.Wait(), "%s", screen)
			assert.Contains(t, string(screen), fmt.Sprint("typed=", want))
		})
	}
}
