// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import "strings"

// Where the packages put a conductor's settings and data.
const (
	SystemFile    = "/etc/ferrite/ferrite.yaml"
	SystemDataDir = "/var/lib/ferrite"
)

// JoinsByURL reports whether join names an API instead of gossip addresses.
func (c *Config) JoinsByURL() bool { return strings.Contains(c.String("join"), "://") }

// HTTPS reports whether the API speaks TLS.
func (c *Config) HTTPS() bool { return c.Bool("api_tls_auto") || c.String("api_tls_cert") != "" }

// TakesPlainPasswords reports whether the API has users but no TLS, and the site has not accepted that. It must then stay on loopback.
func (c *Config) TakesPlainPasswords() bool {
	return c.String("auth_strategy") == "http_basic" && !c.HTTPS() && !c.Bool("insecure")
}

// IssuesAPICertificate reports whether the API's certificate comes from tls_ca_key.
func (c *Config) IssuesAPICertificate() bool {
	return c.Bool("api_tls_auto") && c.String("api_tls_cert") == ""
}

// AllGiven returns the settings that were set anywhere, by key, except dormant ones. It includes passwords.
func (c *Config) AllGiven() map[string]string {
	all := map[string]string{}
	for _, o := range Options {
		if c.Given(o.Key) && !c.isDormant(o) {
			all[o.Key] = c.String(o.Key)
		}
	}
	return all
}

// isDormant reports whether a setting comes from Ironic's file, and is for a broker or a catalog that is not in use. Most such files
// have these logins, which a new member must not get without need.
func (c *Config) isDormant(o Option) bool {
	if !o.Late || !c.get(o.Key).isIronics() {
		return false
	}

	switch group, _, _ := strings.Cut(o.Key, "."); group {
	case catalog:
		return !c.calls(catalog)
	case "oslo_messaging_notifications", "oslo_messaging_rabbit", "transport_url", "control_exchange":
		return !sendsToRabbit(c)
	default:
		return false
	}
}

// BrokerIsOptional reports whether a conductor starts although its settings for RabbitMQ are unusable. That holds if Ironic's sources
// ask for the broker, because earlier releases started with them, and for a conductor that has taken them over in a join.
func (c *Config) BrokerIsOptional() bool {
	v := c.get("oslo_messaging_notifications.driver")
	return v.isIronics() || v.inherited
}

// OnlySocket reports whether the API has a Unix socket and no port. The proxy in front of it usually has that port, and checks the logins.
func (c *Config) OnlySocket() bool {
	return c.String("api.unix_socket") != "" && !c.Given("api_listen")
}
