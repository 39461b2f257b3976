// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package deployed

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
)

// process is one conductor.
type process struct {
	name, api, log string
	cmd            *exec.Cmd
	ended          chan struct{}
}

// launch starts a conductor without the settings that the user's environment may hold.
func launch(binary, name, log string, args []string) (*process, error) {
	out, err := os.Create(log)
	if err != nil {
		return nil, err
	}
	defer out.Close()
	p := &process{name: name, log: log, cmd: exec.Command(binary, args...), ended: make(chan struct{})}
	p.cmd.Stderr = out
	p.cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FERRITE_") })
	if err := tieToParent(p.cmd); err != nil {
		return nil, err
	}
	started := make(chan error)
	go func() {
		runtime.LockOSThread() // the child dies with the thread that has started it
		defer close(p.ended)
		err := p.cmd.Start()
		if started <- err; err == nil {
			_ = p.cmd.Wait() // failure reads the outcome
		}
	}()
	return p, <-started
}

// failure is nil while the conductor runs.
func (p *process) failure() error {
	select {
	case <-p.ended:
		text, _ := os.ReadFile(p.log) // the exit status is reported without it too
		text = bytes.TrimSpace(text)
		return fmt.Errorf("conductor %s has ended with %s: %s", p.name, p.cmd.ProcessState, text[bytes.LastIndexByte(text, '\n')+1:])
	default:
		return nil
	}
}

func (p *process) kill() {
	_ = p.cmd.Process.Kill() // it may have ended already
	<-p.ended
}
