// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"time"
)

// shell is a vendor's command line. Without one, the login is the console.
type shell struct{ prompt, command, evict, greeting, escape string }

var shells = map[string]shell{
	"dell":   {"racadm>>", "connect com2", "", "Connected to Serial Device 2. To end type: ^\\\r\n", "\x1c"},
	"hpe":    {"</>hpiLO-> ", "vsp", "stop /system1/oemhpe_vsp1", "\r\nVirtual Serial Port Active: COM2\r\n", "\x1b("},
	"lenovo": {"system> ", "console 1", "console kill 1", "", "\x1b("},
	"supermicro": {
		"-> ", "cd system1/sol1; start", "", "/system1/sol1\r\npress <Enter>, <Esc>, and then <T> to terminate session\r\n", "\r\x1bT",
	},
}

// otherShells are those of the fault ShellOther.
var otherShells = map[string]shell{
	"dell":   {"/admin1-> ", "console com2", "", "Connected to Serial Device 2. To end type: ^]\r\n", "\x1d"},
	"lenovo": {"system> ", "console start", "console kill", "", "\x1b("},
}

// sshSession is one login. It keeps the fault that the BMC had at its beginning.
type sshSession struct {
	shell
	bmc    *BMC
	fault  Fault
	screen io.Writer
	keys   chan byte // closed when the session has ended
}

func (b *BMC) serveSession(ctx context.Context, channel io.ReadWriter) {
	b.mu.Lock()
	s := sshSession{shell: shells[b.name], bmc: b, fault: b.fault, screen: channel, keys: make(chan byte)}
	b.mu.Unlock()
	if other, exists := otherShells[b.name]; exists && s.fault == ShellOther {
		s.shell = other
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go s.readKeys(ctx, bufio.NewReader(channel))

	if s.prompt == "" {
		s.runConsole()
		return
	}
	for goesOn := true; goesOn; {
		goesOn = s.runCommand()
	}
}

func (s *sshSession) readKeys(ctx context.Context, from io.ByteReader) {
	defer close(s.keys)
	for key, err := from.ReadByte(); err == nil; key, err = from.ReadByte() {
		select {
		case s.keys <- key:
		case <-ctx.Done():
			return
		}
	}
}

// nextKey reports false at the end of the session or of the time; nil = there is no limit.
func (s *sshSession) nextKey(limit <-chan time.Time) (key byte, ok bool) {
	select {
	case key, ok = <-s.keys:
	case <-limit:
	}
	return key, ok
}

// shellKey is nextKey for the shell, which echoes it.
func (s *sshSession) shellKey(limit <-chan time.Time) (byte, bool) {
	key, ok := s.nextKey(limit)
	if ok {
		_, _ = s.screen.Write([]byte{key}) // the reader notices the end
		s.bmc.mu.Lock()
		defer s.bmc.mu.Unlock()
		s.bmc.stats.ShellInput = string(last(append([]byte(s.bmc.stats.ShellInput), key), 1024))
	}
	return key, ok
}

func (s *sshSession) stayInShell(d time.Duration) {
	limit := time.After(d)
	for ok := true; ok; {
		_, ok = s.shellKey(limit)
	}
}

// runCommand prompts for one command, and reports whether the session goes on.
func (s *sshSession) runCommand() bool {
	fmt.Fprint(s.screen, "\r\n", s.prompt)
	var line []byte
	for !bytes.HasSuffix(line, []byte("\r")) {
		key, ok := s.shellKey(nil)
		if !ok {
			return false
		}
		line = last(append(line, key), 256)
	}
	fmt.Fprint(s.screen, "\n")

	switch string(bytes.TrimSpace(line)) {
	case "":
	case s.evict:
		s.bmc.staleConsole.Store(false)
	case s.command:
		return s.attach()
	default:
		fmt.Fprint(s.screen, "Unknown command.")
	}
	return true
}

// attach reports whether the session goes on.
func (s *sshSession) attach() bool {
	switch {
	case s.fault == ShellRefuses, s.bmc.staleConsole.Load():
		s.stayInShell(3 * time.Second)
		fmt.Fprint(s.screen, "The serial port is in use by another session.")
		return true
	case s.fault == ShellSlow:
		s.stayInShell(15 * time.Second)
	}

	fmt.Fprint(s.screen, s.greeting)
	s.runConsole()
	if s.fault == ShellStale {
		s.bmc.staleConsole.Store(s.evict != "")
		return false
	}
	return true
}

// runConsole joins a session to the machine, until it ends or types the escape. The newest session gets the output.
func (s *sshSession) runConsole() {
	output := make(chan []byte, 256)
	s.bmc.machine.Tap(func(text []byte) {
		if len(output) < cap(output)-1 { // one place stays free for the end
			output <- bytes.Clone(text)
		}
	})
	defer func() { output <- nil }()
	go func() {
		for text := <-output; text != nil; text = <-output {
			_, _ = s.screen.Write(text) // the reader notices the end
		}
	}()

	var limit <-chan time.Time
	if s.fault == ShellEnds || s.fault == ShellStale {
		limit = time.After(10 * time.Second)
	}

	var recent []byte
	for key, ok := s.nextKey(limit); ok; key, ok = s.nextKey(limit) {
		recent = last(append(recent, key), len(s.escape))
		if s.escape != "" && string(recent) == s.escape {
			return
		}
		s.bmc.machine.Type([]byte{key})
	}
}
