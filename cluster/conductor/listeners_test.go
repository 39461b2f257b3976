// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

func TestAListenerHearsTheRestoreAfterARestart(t *testing.T) { // N2, N4
	slow.Test(t, "it waits for a NATS client to reconnect")
	cfg := settings(t)
	c := start(t, cfg)
	newConsoleUser(t, c).fakeNode("n1")

	listener, err := nats.Connect(c.NATSURL())
	require.NoError(t, err)
	defer listener.Close()
	restores, err := listener.SubscribeSync("*.*.baremetal.node.console_restore.*")
	require.NoError(t, err)
	require.NoError(t, listener.Flush())

	stop(t, c)
	cfg.NATSListen = strings.TrimPrefix(listener.Servers()[0], "nats://")
	start(t, cfg)

	for _, status := range []string{"start", "end"} {
		m, err := restores.NextMsg(30 * time.Second)
		require.NoError(t, err)
		assert.Equal(t, "ironic_versioned_notifications.info.baremetal.node.console_restore."+status, m.Subject)
	}
}

func TestOnlyListenersThatCanReturnAreAwaited(t *testing.T) {
	for name, c := range map[string]struct {
		conductor *core
		want      time.Duration
	}{
		"a restart":         {&core{lateStore: lateStore{copied: true}, cfg: Config{NATSListen: "127.0.0.1:4222"}}, reconnectTime},
		"a first start":     {&core{cfg: Config{NATSListen: "127.0.0.1:4222"}}, 0},
		"a random port":     {&core{lateStore: lateStore{copied: true}, cfg: Config{NATSListen: "127.0.0.1:0"}}, 0},
		"the site's server": {&core{lateStore: lateStore{copied: true}, cfg: Config{NATSListen: "127.0.0.1:4222", NATSURL: "nats://127.0.0.1:4223"}}, 0},
	} {
		assert.Equal(t, c.want, c.conductor.waitForListeners(), name)
	}
}
