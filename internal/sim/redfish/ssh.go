// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"

	"golang.org/x/crypto/ssh"
)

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

func (b *BMC) sshConfig(conn net.Conn) *ssh.ServerConfig {
	cfg := &ssh.ServerConfig{PasswordCallback: func(c ssh.ConnMetadata, password []byte) (*ssh.Permissions, error) {
		b.mu.Lock()
		defer b.mu.Unlock()
		if b.fault == BreaksLogin {
			conn.Close()
		}
		if b.fault == RefusesSSH || b.fault == BreaksLogin {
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

	if b.fault == SecondHostKey {
		seed[0] = 1 // so it is below the curve's order
		private, _ := ecdsa.ParseRawPrivateKey(elliptic.P256(), seed[:])
		key, _ = ssh.NewSignerFromKey(private)
		cfg.AddHostKey(key)
	}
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
	_, channels, requests, err := ssh.NewServerConn(conn, b.sshConfig(conn))
	if err != nil {
		return
	}
	go grant(requests)

	if wanted, open := <-channels; open {
		if session, requests, err := wanted.Accept(); err == nil {
			go grant(requests)
			b.serveSession(ctx, session)
		}
	}
}
