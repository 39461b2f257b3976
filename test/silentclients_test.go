// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// silentClients opens so many connections, sends nothing, and returns when the port has greeted or closed each.
func silentClients(t *testing.T, address string, count int) (all []net.Conn) {
	for range count {
		c, err := net.Dial("tcp", address)
		require.NoError(t, err)
		t.Cleanup(func() { _ = c.Close() })
		require.NoError(t, c.SetDeadline(time.Now().Add(patience*2/3)))
		_, err = c.Read(make([]byte, 1))
		require.NotErrorIs(t, err, os.ErrDeadlineExceeded, "the conductor accepts no more connections")
		all = append(all, c)
	}
	return all
}

func TestSilentClientsDoNotUseUpTheDescriptors(t *testing.T) {
	t.Parallel()
	const descriptors = 256
	e := prepared(t, 1)
	s := e.all[0]
	s.in = []string{"prlimit", fmt.Sprint("--nofile=", descriptors)}
	e.startAll()

	var clients []net.Conn
	for _, address := range []string{s.flagValue("--remote-listen"), s.nats} {
		clients = append(clients, silentClients(t, address, descriptors*3/4)...)
		open, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", s.p.cmd.Process.Pid))
		require.NoError(t, err)
		require.Less(t, len(open), descriptors*2/3)
		s.expect(http.StatusOK, "GET", "/v1/nodes", nil)
	}

	for _, c := range clients {
		_, err := io.Copy(io.Discard, c)
		require.NotErrorIs(t, err, os.ErrDeadlineExceeded, "%s keeps a connection without a handshake", c.RemoteAddr())
	}

	// Both ports have room again.
	s.listen()
	greeting := silentClients(t, s.flagValue("--remote-listen"), 1)[0]
	_, err := greeting.Read(make([]byte, 1))
	require.NoError(t, err)
}
