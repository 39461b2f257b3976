// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rabbit

import (
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func sendingTo(url string) Settings {
	return Settings{Drivers: []string{wrappedDriver}, DefaultURL: url, Exchange: "ironic"}
}

func TestAURLIsReadAsOsloReadsIt(t *testing.T) {
	got, err := parseURL("rabbit://u:p%2C+%zz@a:1,v%40:q:@r@[::1],c:,/x%2Fy")
	require.NoError(t, err)
	assert.Equal(t, []host{{"a", "1", "u", "p,+%zz"}, {"::1", "5672", "v@", "q:@r"}, {"c", "5672", "guest", "guest"}}, got.hosts)
	assert.Equal(t, "x/y", got.vhost)

	for _, ending := range []string{"", "/", "//", "/%2F", "?ssl=0"} {
		got, err = parseURL("rabbit://u:p@a" + ending)
		require.NoError(t, err)
		assert.Equal(t, "/", got.vhost, ending)
	}
}

func TestAMalformedURLShowsNoPassword(t *testing.T) {
	for _, rest := range []string{
		"u:777/777@a", "u:777?777@a", "u:777,777@a", "u:777,777:777@a", "u:7@777,777@a", "u:7@777/7@a", "u:x777", "u:777@",
		"u:777@a:777777", "u:777@[::1", "u:777:a:5672", "u:777@a/?ssl=777", "u:777@a/?%777%", ",/777",
		"u:777@a/?rabbit_quorum_delivery_limit=-777",
	} {
		s := sendingTo("rabbit://" + rest)
		err := s.Validate()
		require.ErrorContains(t, err, "transport_url", rest)
		assert.NotContains(t, err.Error(), "777")

		s.Drivers = []string{"noop"}
		assert.NoError(t, s.Validate(), "an unused URL is not judged")
	}
}

func TestTheQueryWinsOverTheSection(t *testing.T) {
	s := sendingTo("rabbit://other")
	s.URL = "rabbit://a/?ssl=0&ssl_ca_file=&ssl_version=TLSv1_2&rabbit_quorum_queue=True&rabbit_quorum_delivery_limit=3"
	s.TLS = true
	s.CAFile = "ca.pem"

	b, err := s.resolve()
	require.NoError(t, err)
	assert.False(t, b.TLS)
	assert.Equal(t, "ca.pem", b.CAFile)
	assert.Equal(t, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int64(3)}, b.queueArguments())
}

func TestSendingNeedsADriverAndABroker(t *testing.T) {
	for _, c := range []struct {
		drivers, url string
		enabled      bool
		warning      string
	}{
		{"", "rabbit://a", false, "^$"},
		{"noop", "rabbit://a", false, "^$"},
		{"messaging", "rabbit://a", true, "^$"},
		{"log messagingv2", "rabbit://a", true, "log has no effect"},
		{"messagingv2", "rabbit://a?ssl=1", true, "the system must trust"},
		{"messagingv2", "", false, "only to NATS"},
		{"messagingv2", "rabbit://", false, "only to NATS"},
		{"messagingv2", "kafka://a", false, "only to NATS"},
		{"prometheus_exporter", "fake://", false, "/metrics/sensors"},
	} {
		s := sendingTo(c.url)
		s.Drivers = strings.Fields(c.drivers)
		require.NoError(t, s.Validate(), c)
		assert.Equal(t, c.enabled, s.Enabled(), c)
		assert.Regexp(t, c.warning, strings.Join(s.Warnings(), "\n"), c)
	}
}
