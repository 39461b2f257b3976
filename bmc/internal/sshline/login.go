// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sshline

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"golang.org/x/crypto/ssh"
)

var (
	// ErrRefused says that the password was sent, and the server has turned it down.
	ErrRefused = errors.New("the BMC has refused the login over SSH")
	// ErrNoOtherKey says that the server has shown no host key of a type that is still to be tried.
	ErrNoOtherKey = errors.New("the BMC has no other SSH host key")
	// ErrDSA says that the server's only key, or the only one that is still to be tried, is of the type DSA.
	ErrDSA = errors.New("the BMC's only SSH host key is a DSA key, which Ferrite cannot check since 0.8.0: " +
		"update the BMC or give it another key, or use the console interface ipmitool-socat")
	// ErrHungUp says that the password was sent, and the connection has ended without an answer.
	ErrHungUp = errors.New("the BMC has hung up during the login over SSH")
)

// KeyTypes are the types of host key that a server has shown. It shows one key on each connection.
type KeyTypes []string

// others returns the algorithms of all other types. RSA comes after the curves, because dropbear 2022.83 offers it without
// having such a key, and then hangs up. It comes before the rare types, because older versions read only 20 names.
func (shown KeyTypes) others() (algorithms []string) {
	usual := []string{
		ssh.KeyAlgoECDSA256, ssh.KeyAlgoECDSA384, ssh.KeyAlgoECDSA521, ssh.KeyAlgoED25519,
		ssh.KeyAlgoRSASHA256, ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSA,
	}
	toType := strings.NewReplacer(ssh.KeyAlgoRSASHA256, ssh.KeyAlgoRSA, ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSA)
	for _, name := range slices.Concat(usual, ssh.SupportedAlgorithms().HostKeys, ssh.InsecureAlgorithms().HostKeys) {
		if !slices.Contains(shown, toType.Replace(name)) && !slices.Contains(algorithms, name) {
			algorithms = append(algorithms, name)
		}
	}
	return algorithms
}

// keyExchanges puts the library's defaults first, because the other secure ones are slow on a BMC.
func keyExchanges() []string {
	var cfg ssh.Config
	cfg.SetDefaults()
	isDefault := func(name string) bool { return slices.Contains(cfg.KeyExchanges, name) }
	return slices.Concat(cfg.KeyExchanges, slices.DeleteFunc(ssh.SupportedAlgorithms().KeyExchanges, isDefault))
}

// Login offers the password once, and only after admit has accepted the fingerprint of the host key. It asks for a type
// of key that is not among those tried, and adds it. The caller closes conn when ctx ends, and after an error.
func Login(
	ctx context.Context, conn net.Conn, user, password string, tried *KeyTypes, admit func(hostKey string) error,
) (*Line, error) {
	var hostKey string
	admitOnce := sync.OnceValue(func() error { return admit(hostKey) })
	offered := false

	cfg := &ssh.ClientConfig{User: user, HostKeyAlgorithms: tried.others()}
	cfg.KeyExchanges = keyExchanges()
	cfg.HostKeyCallback = func(_ string, _ net.Addr, key ssh.PublicKey) error {
		shown := ssh.FingerprintSHA256(key)
		if hostKey == "" {
			hostKey = shown
			*tried = append(*tried, key.Type())
		}
		if shown != hostKey {
			return errors.New("the host key has changed during the connection")
		}
		return nil
	}
	cfg.AuthCallback = func(server *ssh.ClientAuthContext) (ssh.AuthMethod, error) {
		if offered { // a second method would count as a second refusal
			return nil, nil
		}
		method, err := passwordMethod(server.AllowedMethods, password)
		err = cmp.Or(err, admitOnce())
		offered = err == nil
		return method, err
	}

	w := &wire{Conn: conn}
	client, channels, requests, err := ssh.NewClientConn(w, "", cfg)
	switch {
	case err == nil:
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case offered && isBroken(err):
		return nil, ErrHungUp
	case offered:
		return nil, ErrRefused
	case leavesOnlyDSA(err):
		return nil, ErrDSA
	case len(*tried) > 0 && hostKey == "":
		return nil, ErrNoOtherKey
	default:
		return nil, cmp.Or(errors.Unwrap(err), err) // without the library's prefix
	}

	go decline(channels, requests)
	return &Line{conn: client, wire: w}, admitOnce() // a server may ask for no password
}

// leavesOnlyDSA reports whether the handshake has failed for want of a common type of host key, and the server offers DSA.
func leavesOnlyDSA(err error) bool {
	mismatch, ok := errors.AsType[*ssh.AlgorithmNegotiationError](err)
	return ok && slices.Contains(mismatch.RequestedAlgorithms, "ssh-dss")
}

// wire notes a broken connection, which the library reports like the orderly end of a session.
type wire struct {
	net.Conn
	broken atomic.Bool
}

func (w *wire) Read(b []byte) (int, error) {
	n, err := w.Conn.Read(b)
	w.broken.Store(err != nil)
	return n, err
}

// isBroken reports whether the connection has ended without a word from the server.
func isBroken(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.As(err, new(net.Error))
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
