// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
)

// Exit codes, as "ferrite --help" lists them.
const (
	exitFailed      = 1
	exitUsage       = 2
	exitConsoleGone = 3
	exitInterrupted = 130
)

// usageError is a wrong command line or configuration: exit code 2.
type usageError struct{ error }

func (e usageError) Unwrap() error { return e.error }

// listError is a usage error with one problem on each line.
type listError struct{ error }

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

// run is main with its arguments and streams passed in, so that tests can call it.
func run(args []string, out, errOut io.Writer) int {
	ctx, release := untilSignal(context.Background())
	defer release()
	root := newRoot()
	root.SetArgs(args)
	root.SetOut(out)
	root.SetErr(errOut)
	err := root.ExecuteContext(ctx)
	errOut = withPriorities(errOut)
	var usage usageError
	switch {
	case err == nil:
		return 0
	case errors.As(err, new(listError)):
		fmt.Fprintln(errOut, "ferrite:", visibleLines(err.Error(), "\n  "))
		return exitUsage
	case errors.As(err, &usage):
		fmt.Fprintln(errOut, "ferrite:", oneLine(err))
		return exitUsage
	case errors.Is(err, errConsoleGone):
		fmt.Fprintln(errOut, "ferrite:", oneLine(err))
		return exitConsoleGone
	default:
		fmt.Fprintln(errOut, "ferrite:", oneLine(err))
		return exitFailed
	}
}

// oneLine keeps an error that was joined from several on one line.
func oneLine(err error) string {
	return visibleLines(err.Error(), "; ")
}

// atOnce is the cleanup to run when a second signal ends the process: the demo removes its folder.
var atOnce atomic.Pointer[func()]

// onHangup is the SIGHUP handler of a service, which reloads the settings. nil = SIGHUP means that the terminal is gone.
var onHangup atomic.Pointer[func()]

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
				if f := onHangup.Load(); sig == syscall.SIGHUP && f != nil {
					(*f)()
					n--
					continue
				}
			}
			if n > 0 {
				if f := atOnce.Load(); f != nil {
					(*f)()
				}
				os.Exit(exitInterrupted)
			}
			cancel()
		}
	}()
	return ctx, func() { signal.Stop(ch); close(done); cancel() }
}
