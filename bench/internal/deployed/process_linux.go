// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package deployed

import (
	"os/exec"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// tieToParent makes a child die with the bench, and keeps Ctrl-C from it.
func tieToParent(c *exec.Cmd) error {
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	return nil
}

// cpu reads the process's CPU clock, which counts nanoseconds where /proc counts ticks. It is 0 for a process that has ended.
func (p *process) cpu() time.Duration {
	const scheduledTime = 2 // see clock_getcpuclockid(3)
	var used unix.Timespec
	_ = unix.ClockGettime(int32(^p.cmd.Process.Pid<<3|scheduledTime), &used)
	return time.Duration(used.Nano())
}
