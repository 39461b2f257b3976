// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"crypto/ed25519"
	"errors"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/ssh"

	"ferrite/internal/testkit/testwait"
)

// offeredDSA makes a server offer DSA. No client of today's library asks it to sign.
type offeredDSA struct{ ssh.Signer }

func (o offeredDSA) PublicKey() ssh.PublicKey          { return o }
func (offeredDSA) Type() string                        { return "ssh-dss" }
func (offeredDSA) Marshal() []byte                     { return []byte("a DSA key") }
func (offeredDSA) Verify([]byte, *ssh.Signature) error { return errors.ErrUnsupported }

// sshServerWith returns the port of a server with some host keys, and the count of the passwords that it has got.
func sshServerWith(t *testing.T, keys ...ssh.Signer) (port int, passwords *atomic.Int32) {
	passwords = new(atomic.Int32)
	cfg := &ssh.ServerConfig{PasswordCallback: func(ssh.ConnMetadata, []byte) (*ssh.Permissions, error) {
		passwords.Add(1)
		return &ssh.Permissions{}, nil
	}}
	for _, key := range keys {
		cfg.AddHostKey(key)
	}

	server, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { server.Close() })
	go func() {
		for conn, err := server.Accept(); err == nil; conn, err = server.Accept() {
			ssh.NewServerConn(conn, cfg)
			conn.Close()
		}
	}()
	return server.Addr().(*net.TCPAddr).Port, passwords
}

func TestAConsoleSaysThatDSAIsGone(t *testing.T) { // S23
	t.Parallel()
	s := newSite(t, "--enabled-console-interfaces", "no-console,redfish-ssh")
	enable := func(name string) {
		s.expect(http.StatusAccepted, "PUT", "/v1/nodes/"+name+"/states/console", map[string]any{"enabled": true})
	}
	enroll := func(name string, port int) {
		info := map[string]any{"redfish_address": redfishWithConsole(t, port), "redfish_username": "u", "redfish_password": "secret"}
		s.expect(http.StatusCreated, "POST", "/v1/nodes",
			map[string]any{"name": name, "driver": "redfish", "console_interface": "redfish-ssh", "driver_info": info})
		enable(name)
	}
	awaitError := func(name, want string) {
		testwait.Until(t, want, func() bool {
			text, failed := s.node(name)["last_error"].(string)
			return failed && strings.Contains(text, want)
		})
	}

	port, passwords := sshServerWith(t, offeredDSA{})
	enroll("only", port)
	awaitError("only", "only SSH host key is a DSA key")
	assert.Zero(t, passwords.Load())

	other, err := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	require.NoError(t, err)
	port, passwords = sshServerWith(t, offeredDSA{}, other)
	enroll("both", port)
	awaitError("both", "") // the server ends the connection after the login
	require.EqualValues(t, 1, passwords.Load())

	// Release 0.7.0 has preferred the DSA key, and remembered it.
	must(t, "accepted", "node", "accept", "both", "--host-key", ssh.FingerprintSHA256(offeredDSA{}), "--api", s.api)
	enable("both")
	awaitError("both", ssh.FingerprintSHA256(other.PublicKey())+`". The BMC also offers a DSA key`)
	assert.EqualValues(t, 1, passwords.Load(), "a stranger can offer DSA too")
}
