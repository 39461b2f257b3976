// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package launch

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

// Process is a program that has been started. Runs, Signal and Kill take nil for one that has not.
type Process struct {
	Cmd  *exec.Cmd       // its ProcessState may be read after Done is closed
	Done <-chan struct{} // closed when the process has ended

	log    string // a file; "" = the output is in memory
	memory Buffer
}

// Command prepares a conductor that takes no settings from the user's environment, and does not get the user's Ctrl-C.
func Command(binary string, args ...string) *exec.Cmd {
	cmd := exec.Command(binary, args...)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FERRITE_") })
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return cmd
}

// Start runs a command. Output that the command does not direct elsewhere is appended to the file log, or kept in memory if log is "".
func Start(cmd *exec.Cmd, log string) (*Process, error) {
	return StartAfter(func() error { return nil }, cmd, log)
}

// StartAfter is Start on a thread that has called prepare. The process inherits from that thread, which ends with it.
func StartAfter(prepare func() error, cmd *exec.Cmd, log string) (*Process, error) {
	done := make(chan struct{})
	p := &Process{Cmd: cmd, Done: done, log: log}
	var out io.Writer = &p.memory
	if log != "" {
		file, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		out = file
	}
	if cmd.Stdout == nil {
		cmd.Stdout = out
	}
	if cmd.Stderr == nil {
		cmd.Stderr = out
	}
	cmd.SysProcAttr = cmp.Or(cmd.SysProcAttr, &syscall.SysProcAttr{})
	cmd.SysProcAttr.Pdeathsig = syscall.SIGKILL
	started := make(chan error)
	go func() {
		runtime.LockOSThread() // the child dies with the thread that has started it
		defer close(done)
		err := prepare()
		if err == nil {
			err = cmd.Start()
		}
		started <- err
		if err == nil {
			_ = cmd.Wait() // ProcessState has the outcome
		}
	}()
	if err := <-started; err != nil {
		return nil, err
	}
	return p, nil
}

// Runs reports whether the process has not ended yet.
func (p *Process) Runs() bool {
	if p == nil {
		return false
	}
	select {
	case <-p.Done:
		return false
	default:
		return true
	}
}

// Signal sends a signal, unless the process has ended.
func (p *Process) Signal(s os.Signal) {
	if p != nil {
		_ = p.Cmd.Process.Signal(s)
	}
}

// Kill ends the process as a power cut would, and waits until it is gone.
func (p *Process) Kill() {
	if p != nil {
		p.Signal(os.Kill)
		<-p.Done
	}
}

// PauseOutput stops reading an output that is kept in memory. The process counts as running until resume is called.
func (p *Process) PauseOutput() (resume func()) {
	p.memory.paused.Lock()
	return p.memory.paused.Unlock
}

// String returns the output so far. A log file includes that of earlier processes.
func (p *Process) String() string {
	if p.log == "" {
		return p.memory.String()
	}
	text, _ := os.ReadFile(p.log) // it only adds to a report
	return string(text)
}

// Await repeats a check until it returns nil, and gives up at once if one of the processes has ended. It checks a last time after the
// limit has passed, so that a stall of the host alone does not fail it. The pauses grow, and leave the CPU to the processes.
func Await(ctx context.Context, limit time.Duration, check func() error, processes ...*Process) error {
	for start := time.Now(); ; {
		waited := time.Since(start)
		for _, p := range processes {
			if !p.Runs() {
				text := strings.TrimSpace(p.String())
				return fmt.Errorf("%s has ended with %s: %s", p.Cmd, p.Cmd.ProcessState, text[strings.LastIndexByte(text, '\n')+1:])
			}
		}
		err := check()
		if err == nil {
			return nil
		}
		if waited >= limit {
			return fmt.Errorf("after %s: %w", limit, err)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(min(time.Millisecond+waited/16, 100*time.Millisecond)):
		}
	}
}

// Buffer collects output that is read while it is written.
type Buffer struct {
	paused sync.Mutex // is held while writes must wait

	mu sync.Mutex // guards b
	b  bytes.Buffer
}

func (b *Buffer) Write(p []byte) (int, error) {
	b.paused.Lock()
	defer b.paused.Unlock()
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.Write(p)
}

func (b *Buffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.String()
}
