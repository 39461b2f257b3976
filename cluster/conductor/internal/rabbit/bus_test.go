// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rabbit

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/notify"
)

var packet = notify.Packet{Subject: "a.info.error.baremetal.node.power_set.error", ID: "1", Body: []byte(`{"payload":"\"é"}`)}

func TestTheDriverAloneChoosesTheFormat(t *testing.T) {
	wrapped := packet
	wrapped.Body, _ = notify.Reformat(packet.Body, notify.Oslo)

	for _, p := range []notify.Packet{packet, wrapped} {
		key, bare, err := Settings{Drivers: []string{bareDriver}}.encode(p)
		require.NoError(t, err)
		assert.Equal(t, "a.info.error", key)
		assert.Regexp(t, `^{"_unique_id":"[0-9a-f]{32}","payload":"\\"é"}$`, string(bare.Body))

		_, m, err := sendingTo("").encode(p)
		require.NoError(t, err)
		var wrapper map[string]string
		require.NoError(t, json.Unmarshal(m.Body, &wrapper))
		assert.Equal(t, map[string]string{"oslo.version": "2.0", "oslo.message": string(bare.Body)}, wrapper)
	}
}

func TestOnlyIronicsEventsAreTaken(t *testing.T) {
	assert.True(t, Takes("ironic_versioned_notifications.info.baremetal.port.create.end"))
	assert.False(t, Takes("ironic_versioned_notifications.info.ferrite.node.health"))
	assert.False(t, Takes("$nova"))
}

func TestASilentBrokerDoesNotDelayTheEnd(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer silent.Close()

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() {
		c, err := silent.Accept()
		if err != nil {
			return
		}
		defer c.Close()
		_, _ = c.Read(make([]byte, 1))
		cancel()
		_, _ = io.Copy(io.Discard, c)
	}()

	bus, err := NewBus(sendingTo("rabbit://u:hidden@"+silent.Addr().String()), "test", nil, nil)
	require.NoError(t, err)
	taken, err := bus.Publish(ctx, packet)
	require.ErrorIs(t, err, context.Canceled)
	assert.False(t, taken)
	assert.NotContains(t, err.Error(), "hidden")
}

func TestTLSWithoutACAFileTrustsOnlyTheSystem(t *testing.T) {
	server := httptest.NewTLSServer(http.NotFoundHandler())
	defer server.Close()

	answers := sendingTo("rabbit://u:p@" + server.Listener.Addr().String() + "?ssl=1").Probe(t.Context())
	require.Len(t, answers, 1)
	assert.ErrorContains(t, answers[0].Err, "x509")
}

func TestSensorDataThatWaitsIsBounded(t *testing.T) {
	for size, fitting := range map[int]int{1: relayMessages, 1 << 20: relayBytes >> 20} {
		r := NewRelay(nil, slog.New(slog.DiscardHandler))
		packets := []notify.Packet{{Body: make([]byte, size)}}
		for range fitting + 3 {
			r.Offer(packets)
		}
		assert.EqualValues(t, 3, r.Dropped())
	}
}
