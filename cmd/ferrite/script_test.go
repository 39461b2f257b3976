// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/host/launch"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

func TestMain(m *testing.M) {
	settings.SystemFile = "" // tests must not find a conductor that is installed on this machine
	ui.QuietWait = time.Hour // output must not depend on the load of this machine
	// The race detector sleeps a second at each exit, and the tests start hundreds of commands. A later option overrides this one.
	if err := os.Setenv("GORACE", "atexit_sleep_ms=0 "+os.Getenv("GORACE")); err != nil {
		panic(err)
	}
	testscript.Main(m, map[string]func(){"ferrite": main})
}

// TestScripts runs testdata/script: what a user types and what is answered.
func TestScripts(t *testing.T) {
	slow.Costly(t)
	testscript.Run(t, testscript.Params{
		Dir: "testdata/script",
		Setup: func(e *testscript.Env) error {
			control, err := launch.Address("127.0.0.1")
			e.Setenv("CONTROL", control)
			return err
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exitcode": exitCode,
			"help":     helpHasExample,
			"await":    awaitHTTP,
		},
	})
}

// exitCode N COMMAND... runs a command that must end with that exit code.
func exitCode(ts *testscript.TestScript, _ bool, args []string) {
	if len(args) < 2 {
		ts.Fatalf("usage: exitcode N COMMAND...")
	}
	err := ts.Exec(args[1], args[2:]...)
	got := 0
	if e := (*exec.ExitError)(nil); errors.As(err, &e) {
		got = e.ExitCode()
	}
	if strconv.Itoa(got) != args[0] {
		ts.Fatalf("%s ended with %d, wanted %s", strings.Join(args[1:], " "), got, args[0])
	}
}

// helpHasExample COMMAND... checks the help of a command.
func helpHasExample(ts *testscript.TestScript, _ bool, args []string) {
	if err := ts.Exec("ferrite", append(args, "--help")...); err != nil {
		ts.Fatalf("ferrite %s --help: %v", strings.Join(args, " "), err)
	}
	out := ts.ReadFile("stdout")
	_, example, ok := strings.Cut(out, "\nExamples:\n")
	if !ok || !strings.Contains(example, "ferrite "+args[0]) {
		ts.Fatalf("ferrite %s --help has no example", strings.Join(args, " "))
	}
	if first, _, _ := strings.Cut(out, "\n"); len(first) < 20 {
		ts.Fatalf("ferrite %s --help begins with %q", strings.Join(args, " "), first)
	}
}

// awaitHTTP URL waits until an address answers with 200.
func awaitHTTP(ts *testscript.TestScript, _ bool, args []string) {
	var err error
	if !testwait.Poll(testwait.Timeout, func() bool {
		var r *http.Response
		if r, err = http.Get(args[0]); err != nil {
			return false
		}
		_ = r.Body.Close()
		return r.StatusCode == http.StatusOK
	}) {
		ts.Fatalf("%s does not answer: %v", args[0], err)
	}
}

func TestEveryCommandHasAnExample(t *testing.T) {
	root := newRoot()
	seen := 0
	for _, c := range append(root.Commands(), root) {
		for _, d := range append(c.Commands(), c) {
			seen++
			if !d.Hidden && (d.Example == "" || d.Short == "") {
				t.Errorf("%s: wanted Short and Example", d.CommandPath())
			}
		}
	}
	if seen < 12 {
		t.Errorf("only %d commands seen", seen)
	}
}
