// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"bufio"
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"strings"

	"golang.org/x/crypto/ssh"
)

// shells are the vendors' command lines. Without one, the login is the console.
var shells = map[string]struct{ prompt, command, escape string }{
	"dell":       {"racadm>>", "connect com2", "\x1c"},
	"hpe":        {"</>hpiLO-> ", "vsp", "\x1b("},
	"lenovo":     {"system> ", "console 1", "\x1b("},
	"supermicro": {"-> ", "cd system1/sol1; start", "\r\x1bT"},
}

// sshService is SerialConsole.SSH of the system.
func (b *BMC) sshService() object {
	if b.s.cfg.SSH == nil {
		return object{"ServiceEnabled": false}
	}
	_, shared := shells[b.name]
	return object{"ServiceEnabled": true, "Port": b.s.cfg.SSH.Addr().(*net.TCPAddr).Port, "SharedWithManagerCLI": shared}
}

// serveSSH answers until the port is closed, and then ends its connections.
func (s *Server) serveSSH() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()

	port := listener{s.cfg.SSH, s}
	for conn, err := port.Accept(); err == nil; conn, err = port.Accept() {
		go s.at(conn.LocalAddr()).answerSSH(ctx, conn)
	}
}

func (b *BMC) sshConfig() *ssh.ServerConfig {
	cfg := &ssh.ServerConfig{PasswordCallback: func(c ssh.ConnMetadata, password []byte) (*ssh.Permissions, error) {
		b.mu.Lock()
		defer b.mu.Unlock()
		if b.fault == RefusesSSH {
			password = nil
		}
		if !(&call{BMC: b}).accepts(c.User(), string(password)) {
			return nil, errors.New("wrong login")
		}
		return nil, nil
	}}

	b.mu.Lock()
	defer b.mu.Unlock()
	seed := sha256.Sum256(fmt.Append(nil, b.peer(), b.fault == NewHostKey))
	key, _ := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(seed[:])) // the library knows the type
	cfg.AddHostKey(key)
	return cfg
}

// answerSSH serves one session. It hangs up at the first keepalive after the BMC has died or was replaced.
func (b *BMC) answerSSH(ctx context.Context, conn net.Conn) {
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()

	self := b.peer()
	grant := func(requests <-chan *ssh.Request) {
		for r := range requests {
			if b.machine.Condition().Dead || b.peer() != self {
				conn.Close()
			}
			_ = r.Reply(r.Type != "exec", nil)
		}
	}
	_, channels, requests, err := ssh.NewServerConn(conn, b.sshConfig())
	if err != nil {
		return
	}
	go grant(requests)

	if wanted, open := <-channels; open {
		if session, requests, err := wanted.Accept(); err == nil {
			go grant(requests)
			b.runShell(session)
		}
	}
}

func (b *BMC) runShell(session ssh.Channel) {
	keys := bufio.NewReader(session)
	shell, exists := shells[b.name]
	if !exists {
		b.runConsole(session, keys, "")
		return
	}

	for {
		fmt.Fprint(session, "\r\n", shell.prompt)
		line, err := keys.ReadSlice('\r')
		if err != nil {
			return
		}
		fmt.Fprintf(session, "%s\n", line)
		if strings.TrimSpace(string(line)) == shell.command {
			b.runConsole(session, keys, shell.escape)
		}
	}
}

// runConsole joins a session to the machine, until it ends or types the escape. The newest session gets the output.
func (b *BMC) runConsole(session ssh.Channel, keys *bufio.Reader, escape string) {
	output := make(chan []byte, 256)
	b.machine.Tap(func(text []byte) {
		if len(output) < cap(output)-1 { // one place stays free for the end
			output <- bytes.Clone(text)
		}
	})
	defer func() { output <- nil }()
	go func() {
		for text := <-output; text != nil; text = <-output {
			_, _ = session.Write(text) // the reader notices the end
		}
	}()

	var recent []byte
	for key, err := keys.ReadByte(); err == nil; key, err = keys.ReadByte() {
		recent = last(append(recent, key), len(escape))
		if escape != "" && string(recent) == escape {
			return
		}
		b.machine.Type([]byte{key})
	}
}
