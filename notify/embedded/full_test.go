// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package embedded

import (
	"bufio"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

func TestAFullServerRefusesSubscribersButNotThePublisher(t *testing.T) {
	s, err := Start(Config{Listen: "127.0.0.1:0", maxClients: 2})
	require.NoError(t, err)
	defer s.Shutdown()
	connect := func(options ...nats.Option) (*nats.Conn, error) {
		c, err := nats.Connect(s.ClientURL(), append(options, nats.NoReconnect(), nats.Timeout(testwait.Timeout))...)
		t.Cleanup(c.Close)
		return c, err
	}

	oldest, err := connect()
	require.NoError(t, err)
	_, err = connect()
	require.NoError(t, err)
	_, err = connect()
	require.Error(t, err)

	_, err = connect(nats.InProcessServer(s))
	require.NoError(t, err)
	require.NoError(t, oldest.Flush())
}

func TestALoneServerWithoutUsersNeedsNoConnect(t *testing.T) {
	s, err := Start(Config{Listen: "127.0.0.1:0"})
	require.NoError(t, err)
	defer s.Shutdown()
	c, err := net.Dial("tcp", strings.TrimPrefix(s.ClientURL(), "nats://"))
	require.NoError(t, err)
	defer c.Close()
	require.NoError(t, c.SetDeadline(time.Now().Add(testwait.Timeout)))

	_, err = c.Write([]byte("SUB > 1\r\n"))
	require.NoError(t, err)

	lines := bufio.NewScanner(c)
	require.True(t, lines.Scan(), "the greeting")
	require.True(t, lines.Scan(), "the answer")
	require.Equal(t, "+OK", lines.Text())
}
