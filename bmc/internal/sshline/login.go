// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sshline

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"sync"

	"golang.org/x/crypto/ssh"
)

// ErrRefused says that the password was sent, and has not been accepted.
var ErrRefused = errors.New("the BMC has refused the login over SSH")

// Login offers the password once, and only after admit has accepted the fingerprint of the host key.
// The caller closes conn when ctx ends, and after an error.
func Login(ctx context.Context, conn net.Conn, user, password string, admit func(hostKey string) error) (*Line, error) {
	var hostKey string
	admitOnce := sync.OnceValue(func() error { return admit(hostKey) })
	offered := false

	cfg := &ssh.ClientConfig{User: user}
	cfg.HostKeyCallback = func(_ string, _ net.Addr, key ssh.PublicKey) error {
		shown := ssh.FingerprintSHA256(key)
		if hostKey == "" {
			hostKey = shown
		}
		if shown != hostKey {
			return errors.New("the host key has changed during the connection")
		}
		return nil
	}
	cfg.AuthCallback = func(server *ssh.ClientAuthContext) (ssh.AuthMethod, error) {
		if offered { // a second method would count as a second refusal
			return nil, ErrRefused
		}
		method, err := passwordMethod(server.AllowedMethods, password)
		err = cmp.Or(err, admitOnce())
		offered = err == nil
		return method, err
	}

	client, channels, requests, err := ssh.NewClientConn(conn, "", cfg)
	switch {
	case err == nil:
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case offered:
		return nil, ErrRefused
	default:
		return nil, cmp.Or(errors.Unwrap(err), err) // without the library's prefix
	}

	go decline(channels, requests)
	return &Line{conn: client}, admitOnce() // a server may ask for no password
}

func passwordMethod(allowed []string, password string) (ssh.AuthMethod, error) {
	if slices.Contains(allowed, "password") {
		return ssh.Password(password), nil
	}
	if !slices.Contains(allowed, "keyboard-interactive") {
		return nil, errors.New("the BMC takes no password over SSH: allow that in its settings")
	}

	asked := 0
	return ssh.KeyboardInteractive(func(_, _ string, questions []string, _ []bool) ([]string, error) {
		asked += len(questions)
		if asked > 1 {
			return nil, ErrRefused
		}
		return slices.Repeat([]string{password}, len(questions)), nil
	}), nil
}

// decline refuses all that the server asks for, until the connection ends.
func decline(channels <-chan ssh.NewChannel, requests <-chan *ssh.Request) {
	for {
		select {
		case c, open := <-channels:
			if !open {
				return
			}
			_ = c.Reject(ssh.Prohibited, "") // the reader notices a broken connection
		case r, open := <-requests:
			if !open {
				return
			}
			_ = r.Reply(false, nil)
		}
	}
}
