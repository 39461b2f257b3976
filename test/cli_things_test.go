// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// python is the one that python3-ironicclient is installed for.
const python = "/usr/bin/python3"

// TestEveryCommandOfTheCLI runs the session in testdata/every-command.txt.
func TestEveryCommandOfTheCLI(t *testing.T) {
	t.Parallel()
	runCLISession(t, newSite(t), "testdata/every-command.txt")
}

// TestNewerCommandsOfTheCLI needs a client that Debian 12 does not have.
func TestNewerCommandsOfTheCLI(t *testing.T) {
	path := os.Getenv("IRONICCLIENT")
	if path == "" {
		t.Skip("set IRONICCLIENT to a folder with the Python packages of python-ironicclient 6.3")
	}
	t.Setenv("PYTHONPATH", path)
	traits, err := filepath.Abs("testdata/network-traits.yaml")
	if err != nil {
		t.Fatal(err)
	}
	runCLISession(t, newSite(t, "--trait-based-networking-config-file", traits), "testdata/newer-commands.txt")
	runCLISession(t, newSite(t), "testdata/every-command.txt")
}

func runCLISession(t *testing.T, s *site, file string) {
	t.Helper()
	commands, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer commands.Close()
	c := exec.Command(python, "testdata/session.py")
	c.Stdin = commands
	c.Env = append(os.Environ(), "OS_AUTH_TYPE=none", "OS_ENDPOINT="+s.api, "HOME="+s.dir)
	out, err := c.CombinedOutput()
	if err != nil || !strings.Contains(string(out), " commands") {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Logf("%s", out)
}
