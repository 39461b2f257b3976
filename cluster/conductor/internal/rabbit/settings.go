// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rabbit

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// Name is what the log calls the receiver.
const Name = "RabbitMQ"

// The drivers of oslo.messaging that send to a broker.
const (
	bareDriver    = "messaging"
	wrappedDriver = "messagingv2"
)

// maxName is the most bytes that AMQP allows in the name of an exchange or queue.
const maxName = 255

// Settings are the options of oslo.messaging that concern a sender.
type Settings struct {
	Drivers    []string `setting:"oslo_messaging_notifications.driver"`
	URL        string   `setting:"oslo_messaging_notifications.transport_url"`
	DefaultURL string   `setting:"transport_url"`
	Exchange   string   `setting:"control_exchange"`

	Durable       bool `setting:"oslo_messaging_rabbit.amqp_durable_queues"`
	AutoDelete    bool `setting:"oslo_messaging_rabbit.amqp_auto_delete"`
	Mirrored      bool `setting:"oslo_messaging_rabbit.rabbit_ha_queues"`
	Quorum        bool `setting:"oslo_messaging_rabbit.rabbit_quorum_queue"`
	DeliveryLimit int  `setting:"oslo_messaging_rabbit.rabbit_quorum_delivery_limit"`
	MemoryLength  int  `setting:"oslo_messaging_rabbit.rabbit_quorum_max_memory_length"`
	MemoryBytes   int  `setting:"oslo_messaging_rabbit.rabbit_quorum_max_memory_bytes"`

	TLS       bool   `setting:"oslo_messaging_rabbit.ssl"`
	CAFile    string `setting:"oslo_messaging_rabbit.ssl_ca_file"`
	CertFile  string `setting:"oslo_messaging_rabbit.ssl_cert_file"`
	KeyFile   string `setting:"oslo_messaging_rabbit.ssl_key_file"`
	CheckName bool   `setting:"oslo_messaging_rabbit.ssl_enforce_hostname_verification"`

	SkipRejected bool `setting:"rabbitmq_skip_rejected"` // Ferrite's own

	// Flaw is an error of Validate with which the conductor starts all the same. Nothing goes to RabbitMQ then.
	Flaw error
}

func (s Settings) transportURL() string { return cmp.Or(s.URL, s.DefaultURL) }

func (s Settings) wraps() bool { return slices.Contains(s.Drivers, wrappedDriver) }

func (s Settings) hasDriver() bool { return s.wraps() || slices.Contains(s.Drivers, bareDriver) }

// Enabled reports whether anything goes to RabbitMQ. A URL alone is not enough, because Ironic also uses it for its own calls.
func (s Settings) Enabled() bool {
	return s.hasDriver() && s.Flaw == nil && namesBroker(s.transportURL())
}

// Suspended reports whether the settings ask for a broker, but name none that can be used.
func (s Settings) Suspended() bool { return s.hasDriver() && !s.Enabled() }

// Validate returns an error that names an invalid setting. Settings that are not in use are not judged.
func (s Settings) Validate() error {
	if !s.Enabled() {
		return nil
	}

	b, err := s.resolve()
	if err != nil || !b.TLS {
		return err
	}
	_, err = b.tlsConfig("")
	return err
}

// Warnings describes what Ferrite does differently than oslo.messaging would with these settings.
func (s Settings) Warnings() (all []string) {
	const driver = "oslo_messaging_notifications.driver "
	for _, name := range s.Drivers {
		switch name {
		case bareDriver, wrappedDriver, "noop", "":
		case "prometheus_exporter":
			all = append(all, driver+name+" writes no files. Let Prometheus read /metrics/sensors")
		default:
			all = append(all, driver+name+" has no effect. Use messagingv2 for RabbitMQ, or subscribe to NATS")
		}
	}

	if !s.hasDriver() || s.Flaw != nil {
		return all
	}
	if !s.Enabled() {
		return append(all, driver+"asks for a broker, but transport_url names no RabbitMQ, so notifications go only to NATS. "+
			"Set it to "+urlForm)
	}

	b, err := s.resolve()
	if err == nil && b.TLS && b.CAFile == "" {
		all = append(all, "oslo_messaging_rabbit.ssl_ca_file is not set, so the system must trust RabbitMQ's certificate. "+
			"Ironic would accept any")
	}
	return all
}

// broker is a RabbitMQ cluster, with the settings as the query of its URL has changed them.
type broker struct {
	Settings
	transport
}

// resolve reads the URL.
func (s Settings) resolve() (broker, error) {
	key := "transport_url"
	if s.URL != "" {
		key = "oslo_messaging_notifications." + key
	}

	t, err := parseURL(s.transportURL())
	if err == nil {
		err = s.override(t.query)
	}
	switch {
	case err != nil:
		return broker{}, fmt.Errorf("%s: %w", key, err)
	case s.Exchange == "" || len(s.Exchange) > maxName:
		return broker{}, fmt.Errorf("control_exchange has %d bytes: wanted a name of 1 to %d", len(s.Exchange), maxName)
	case s.Quorum && s.AutoDelete:
		return broker{}, errors.New("oslo_messaging_rabbit.rabbit_quorum_queue and amqp_auto_delete are both set: " +
			"wanted one of them, because RabbitMQ has no such queues")
	default:
		return broker{s, t}, nil
	}
}

// truths are the booleans of oslo.config.
var truths = map[string]bool{
	"true": true, "1": true, "on": true, "yes": true,
	"false": false, "0": false, "off": false, "no": false,
}

// override applies the arguments of a URL's query, which win over [oslo_messaging_rabbit].
func (s *Settings) override(query url.Values) error {
	fields := map[string]any{
		"amqp_durable_queues":               &s.Durable,
		"amqp_auto_delete":                  &s.AutoDelete,
		"rabbit_ha_queues":                  &s.Mirrored,
		"rabbit_quorum_queue":               &s.Quorum,
		"rabbit_quorum_delivery_limit":      &s.DeliveryLimit,
		"rabbit_quorum_max_memory_length":   &s.MemoryLength,
		"rabbit_quorum_max_memory_bytes":    &s.MemoryBytes,
		"ssl":                               &s.TLS,
		"ssl_ca_file":                       &s.CAFile,
		"ssl_cert_file":                     &s.CertFile,
		"ssl_key_file":                      &s.KeyFile,
		"ssl_enforce_hostname_verification": &s.CheckName,
	}
	for name, field := range fields {
		text := query.Get(name)
		if text == "" {
			continue
		}

		switch field := field.(type) {
		case *string:
			*field = text
		case *bool:
			value, known := truths[strings.ToLower(text)]
			if !known {
				return fmt.Errorf("its argument %s is invalid: wanted true or false", name)
			}
			*field = value
		case *int:
			value, err := strconv.Atoi(text)
			if err != nil || value < 0 {
				return fmt.Errorf("its argument %s is invalid: wanted a number from 0", name)
			}
			*field = value
		}
	}
	return nil
}
