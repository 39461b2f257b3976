// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package deployed

import (
	"context"
	"time"

	"golang.org/x/sys/unix"

	"ferrite/internal/host/launch"
	"ferrite/internal/sched/ctxtime"
)

// processes are the members of a cluster, whose CPU time is measured together.
type processes struct {
	all []*launch.Process
}

// CPU returns the time that all members have used so far.
func (c *processes) CPU() (used time.Duration) {
	for _, p := range c.all {
		const scheduledTime = 2 // see clock_getcpuclockid(3); that clock counts nanoseconds where /proc counts ticks
		var clock unix.Timespec
		_ = unix.ClockGettime(int32(^p.Cmd.Process.Pid<<3|scheduledTime), &clock) // it stays 0 for a process that has ended
		used += time.Duration(clock.Nano())
	}
	return used
}

// Members are at rest when they use less than restShare of a core together. They get restWait to come to that.
const (
	restShare = 0.1
	restWait  = 30 * time.Second
)

// Rest waits for the work that follows requests, such as writing the state and collecting garbage. It returns CPU as of the start of
// the first quiet moment.
func (c *processes) Rest(ctx context.Context) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, restWait)
	defer cancel()
	const moment = 200 * time.Millisecond // longer than the state waits to be written
	for {
		before := c.CPU()
		if !ctxtime.Sleep(ctx, moment) || (c.CPU()-before).Seconds() < restShare*moment.Seconds() {
			return before
		}
	}
}

func (c *processes) kill() {
	for _, p := range c.all {
		p.Kill()
	}
}
