// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/internal/hostnames"
	"ferrite/bmc/internal/turns"
)

const (
	callTime    = 30 * time.Second // a program that takes longer for one call hangs
	restartWait = 5 * time.Second  // for how long after a failure calls wait for the next process
	lastPause   = 30 * time.Second // between restarts; a process that has lived as long, or has worked, resets the pause
)

// A program's own words stay in the log, because they may be about another project's node (A2).
var (
	errStarting = errors.New("the driver's program has not answered yet: see the conductor's log")
	errDown     = errors.New("the driver's program has failed, and is being restarted: see the conductor's log")
)

// program keeps one executable running.
type program struct {
	name, path           string
	callTime, firstPause time.Duration
	log                  *slog.Logger
	calls                turns.Queue
	polls                turns.Queue // the power sync waits here first, so a command never queues behind a whole round
	parallel             atomic.Int64
	lists                atomic.Bool // as in its last greeting
	names                *hostnames.Resolver
	logins               logins
	stalls               stalls
	status               atomic.Pointer[status]
	failures             atomic.Uint64
}

// status holds either a process that has answered the greeting, or why there is none.
type status struct {
	process  *process
	err      error
	since    time.Time
	replaced chan struct{}
}

func newProgram(dir, name string) *program {
	p := &program{
		name: name, path: filepath.Join(dir, name), callTime: callTime, firstPause: time.Second,
		names: hostnames.New(context.Background(), nameConfig), logins: logins{watched: map[string]map[key]int{}},
	}
	p.setParallel(1)
	return p
}

func (p *program) setParallel(calls int) {
	calls = min(max(calls, 1), maxParallel)
	p.parallel.Store(int64(calls))
	p.calls.SetWidth(calls)
	p.polls.SetWidth(calls)
}

func (p *program) setDown(err error) { p.set(&status{err: err, since: time.Now()}) }

func (p *program) set(s *status) {
	s.replaced = make(chan struct{})
	if old := p.status.Swap(s); old != nil {
		close(old.replaced)
	}
}

// supervise restarts the program until ctx ends.
func (p *program) supervise(ctx context.Context) {
	for inRow := 1; ctx.Err() == nil; inRow++ {
		began := time.Now()
		worked, why := p.run(ctx)
		if ctx.Err() != nil {
			break
		}
		if worked || time.Since(began) >= lastPause {
			inRow = 1
		}

		pause := bmc.Backoff(p.firstPause, lastPause, inRow)
		p.log.Error("a driver program has failed", "path", p.path, "error", why, "restart_in", pause)
		p.failures.Add(1)
		select {
		case <-time.After(pause):
		case <-ctx.Done():
		}
	}
	p.set(&status{err: errDown})
}

// run returns when one process is over, and reports whether it has worked for any device.
func (p *program) run(ctx context.Context) (worked bool, _ error) {
	process, err := startProcess(ctx, p.path, p.log)
	if err != nil {
		return false, err
	}
	if hello, err := process.call(request{Call: callHello, Version: version}, p.callTime); err == nil {
		p.log.Info("a driver program has started", "pid", process.cmd.Process.Pid)
		p.setParallel(hello.Parallel)
		p.lists.Store(hello.Lists)
		p.set(&status{process: process})
		<-process.life.Done()
		p.setDown(errDown)
	}
	return process.worked.Load(), process.kill()
}

// current returns the process. It waits for a quick restart, so that a call which ends each process starves no others.
func (p *program) current(ctx context.Context) (*process, error) {
	for {
		s := p.status.Load()
		var late <-chan time.Time
		if s.process == nil {
			late = time.After(restartWait - time.Since(s.since))
		} else if s.process.life.Err() == nil {
			return s.process, nil
		}

		select {
		case <-s.replaced:
		case <-late:
			return nil, s.err
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}
