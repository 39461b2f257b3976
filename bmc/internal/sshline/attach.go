// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sshline

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"golang.org/x/crypto/ssh"

	"ferrite/bmc"
)

const (
	// No firmware says in a common way that a console is attached, so it counts as such when the prompt stays away.
	settleTime = 2 * time.Second
	maxHeld    = 64 << 10 // of output in that time
	promptTime = 10 * time.Second
)

var (
	errEnded    = errors.New("the BMC has ended the SSH session")
	errNoAttach = errors.New("the BMC's shell has not attached the console: enable it there, or end its other session")
)

// Attach follows the way to the console. With force it ends another session, if the shell has a command for that.
// After an error the caller closes the connection.
func (l *Line) Attach(ctx context.Context, way Way, p bmc.Permit, sink bmc.LineSink, force bool) error {
	l.way, l.filter.escapes = way, way.Shell.Escapes
	l.prompts = make(chan struct{}, 1)
	if err := bmc.CheckPermit(ctx, p); err != nil {
		return err
	}
	if err := l.openSession(); err != nil {
		return fmt.Errorf("the BMC gives no SSH session: %w", err)
	}

	go l.read()
	if way.Shell.Prompt != "" {
		if err := l.enter(ctx, p, force); err != nil {
			return err
		}
	}

	l.delivery.Lock()
	defer l.delivery.Unlock()
	select {
	case <-l.prompts:
		return errEnded
	default:
	}

	l.sink = sink
	sink.Output(l.held)
	l.held = nil
	go l.probe(false)
	return nil
}

// openSession uses a bare channel, because the library's Session costs more goroutines.
func (l *Line) openSession() error {
	channel, requests, err := l.conn.OpenChannel("session", nil)
	if err != nil {
		return err
	}
	l.channel = channel
	go ssh.DiscardRequests(requests)

	terminal := struct {
		Name                         string
		Columns, Rows, Width, Height uint32
		Modes                        string
	}{Name: "vt100", Columns: 80, Rows: 24, Modes: "\x00"}
	if _, err := channel.SendRequest("pty-req", true, ssh.Marshal(terminal)); err != nil {
		return err
	}

	request, command := "shell", []byte(nil)
	if l.way.Command != "" && l.way.Shell.Prompt == "" {
		request, command = "exec", ssh.Marshal(struct{ Command string }{l.way.Command})
	}
	granted, err := channel.SendRequest(request, true, command)
	if err == nil && !granted {
		return fmt.Errorf("it refuses the request %q; check the rights of its account", request)
	}
	return err
}

// enter types the commands, each at a prompt, and waits until the last one has been echoed and stays running.
func (l *Line) enter(ctx context.Context, p bmc.Permit, force bool) error {
	evict := l.way.Shell.Evict
	if force && evict != "" {
		if err := l.command(ctx, p, evict); err != nil {
			return err
		}
	}
	if err := l.command(ctx, p, l.way.Command); err != nil {
		return err
	}

	for settled := time.Duration(0); settled < settleTime; {
		select {
		case _, open := <-l.prompts:
			if open && !force && evict != "" {
				return bmc.ErrLineTaken
			}
			return errNoAttach
		case <-time.After(settleTime / 20):
		}
		if settled > 0 || l.dropEcho() {
			settled += settleTime / 20
		}
	}
	return nil
}

func (l *Line) command(ctx context.Context, p bmc.Permit, text string) error {
	select {
	case _, open := <-l.prompts:
		if !open {
			return errEnded
		}
	case <-time.After(promptTime):
		return fmt.Errorf("the BMC's shell has not shown the prompt %q: use another console interface", l.way.Shell.Prompt)
	}

	if err := bmc.CheckPermit(ctx, p); err != nil {
		return err
	}
	_, err := io.WriteString(l.channel, text+"\r")
	return err
}

// dropEcho removes the first line after the prompt, and reports whether that is complete.
func (l *Line) dropEcho() (complete bool) {
	l.delivery.Lock()
	defer l.delivery.Unlock()
	_, l.held, complete = bytes.Cut(l.held, []byte("\n"))
	return complete
}
