// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sshline

import (
	"bytes"
	"context"
	"fmt"

	"golang.org/x/crypto/ssh"

	"ferrite/bmc"
)

// maxHeld bounds the output that waits for the line to open. Beyond it, the session ends.
const maxHeld = 256 << 10

// Attach follows the way to the console. With force it ends another session, if the shell has a command for that.
// After an error the caller closes the connection.
func (l *Line) Attach(ctx context.Context, way Way, p bmc.Permit, sink bmc.LineSink, force bool) error {
	l.way = way
	l.arrivals = make(chan struct{}, 1)
	if err := bmc.CheckPermit(ctx, p); err != nil {
		return err
	}
	if err := l.openSession(); err != nil {
		return fmt.Errorf("the BMC gives no SSH session: %w", err)
	}

	go l.read()
	var shell Shell
	if len(way.Shells) > 0 {
		var err error
		shell, err = l.enter(ctx, p, force)
		if err != nil {
			return err
		}
	}
	return l.open(shell, sink)
}

// open hands the output to the sink from now on, beginning after the command's echo.
func (l *Line) open(shell Shell, sink bmc.LineSink) error {
	l.delivery.Lock()
	defer l.delivery.Unlock()

	output := l.held
	l.held = nil
	echo, rest, _ := bytes.Cut(output, []byte("\n"))
	isEcho := bytes.HasSuffix(bytes.TrimSpace(echo), []byte(shell.Command))
	redrawsPrompt := len(rest) > 0 && bytes.Contains(echo, bytes.TrimSpace([]byte(shell.Prompt)))
	if shell.Command != "" && (isEcho || redrawsPrompt) {
		output = rest
	}

	l.mu.Lock()
	l.guard = newGuard(shell, l.way.QuitKey)
	ended := l.ended
	l.mu.Unlock()
	if ended {
		return errEnded
	}

	l.sink = sink
	l.watch(output)
	sink.Output(output)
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
	if l.way.Command != "" {
		request, command = "exec", ssh.Marshal(struct{ Command string }{l.way.Command})
	}
	granted, err := channel.SendRequest(request, true, command)
	if err == nil && !granted {
		return fmt.Errorf("it refuses the request %q; check the rights of its account", request)
	}
	return err
}
