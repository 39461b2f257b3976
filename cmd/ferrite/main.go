// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/cmd/ferrite/internal/machines/console"
)

// Exit codes, as "ferrite --help" lists them.
const (
	exitFailed      = 1
	exitUsage       = 2
	exitConsoleGone = 3
	exitInterrupted = 130
)

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

// run is main with its arguments and streams passed in, so that tests can call it.
func run(args []string, out, errOut io.Writer) int {
	ctx, release := untilSignal(context.Background())
	defer release()
	root := newRoot()
	root.SetArgs(args)
	root.SetOut(out)
	root.SetErr(errOut)
	command, err := root.ExecuteContextC(ctx)
	if err == nil {
		return 0
	}
	code, text := exitFailed, ui.OneLine(err)
	switch {
	case errors.As(err, new(cmdutil.ListError)):
		code, text = exitUsage, ui.VisibleLines(err.Error(), "\n  ")
	case errors.As(err, new(cmdutil.UsageError)):
		code = exitUsage
	case errors.Is(err, console.ErrGone):
		code = exitConsoleGone
	}
	fmt.Fprintln(ui.WithPriorities(errOut), "ferrite:", text)
	printFailure(command, text, err)
	return code
}

// printFailure gives a program that has asked for JSON or YAML the error as one line of JSON.
// That goes to standard error, because scripts take anything on standard output for a result.
func printFailure(c *cobra.Command, text string, err error) {
	flag := c.Flags().Lookup("output")
	if flag == nil || !flag.Changed {
		return
	}

	if form := flag.Value.String(); form == "json" || form == "yaml" {
		cause := cmdutil.CauseOf(err)
		line, _ := json.Marshal(map[string]string{"error": text, "code": cause.Code, "retry": cause.Retry})
		fmt.Fprintf(c.ErrOrStderr(), "%s\n", ui.SafeJSON(line))
	}
}

// env is passed to all commands.
var env cmdutil.Env

// untilSignal ends ctx at the first SIGINT, SIGTERM or SIGHUP (the terminal is gone) and the process at the second.
func untilSignal(parent context.Context) (ctx context.Context, release func()) {
	ctx, cancel := context.WithCancel(parent)
	ch := make(chan os.Signal, 2)
	signal.Notify(ch, syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	done := make(chan struct{})
	go func() {
		for n := 0; ; n++ {
			select {
			case <-done:
				return
			case sig := <-ch:
				if f := env.OnHangup.Load(); sig == syscall.SIGHUP && f != nil {
					(*f)()
					n--
					continue
				}
			}
			if n > 0 {
				if f := env.OnAbort.Load(); f != nil {
					(*f)()
				}
				os.Exit(exitInterrupted)
			}
			cancel()
		}
	}()
	return ctx, func() { signal.Stop(ch); close(done); cancel() }
}
