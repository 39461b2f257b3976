// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"fmt"
	"maps"
	"net"
	"net/url"
	"os"
	"slices"
	"strings"

	"ferrite/httpapi"
	"ferrite/internal/config"
	"ferrite/internal/text/textfile"
)

// hostOnly are the settings that a newcomer does not inherit.
var hostOnly = []string{
	"name", "data_dir", "conductor_group", "advertise_address", "join", "join_token", "bootstrap_expect", "cluster_key_file",
	"tls_cert", "tls_key", "api_tls_cert", "api_tls_key", "pprof_listen", "image_cache_dir", "proxy_dhcp_interfaces", "console.socat_address",
	"api.unix_socket", "api.unix_socket_mode",
	"boot_tls_cert", "boot_tls_key", "accept_config_files", "accept_ironic_options",
	policyFile, "oslo_policy.policy_dirs", // see passOnPolicy
}

// clusterPorts are the listeners that a conductor cannot do without.
var clusterPorts = []string{"api_listen", "gossip_listen", "raft_listen", "remote_listen", "nats_routes_listen"}

// ownURLs are the settings that may point at the conductor itself.
var ownURLs = []string{"public_endpoint", "boot_url", "boot_tls_url", "agent_api_url", "deploy.external_http_url", "deploy.external_callback_url"}

// optionalFiles are the settings that may hold a boolean, or name a file that does not exist.
var optionalFiles = []string{
	"webserver_verify_ca", "oci.verify_ca", "oci.authentication_config",
	"oslo_messaging_rabbit.ssl_ca_file", "oslo_messaging_rabbit.ssl_cert_file", "oslo_messaging_rabbit.ssl_key_file",
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// inherit adapts the settings of the member at address from to a new host, and reads the files that they name.
func inherit(settings map[string]string, from string, to Host) (httpapi.JoinGrant, error) {
	g := httpapi.JoinGrant{Settings: map[string]string{}, Files: map[string][]byte{}}
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		switch value := settings[key]; {
		case slices.Contains(hostOnly, key):
		case slices.Contains(optionalFiles, key) && !exists(value):
			g.Settings[key] = value
		case value != "" && fileNames[key] != "":
			text, err := textfile.Read(value)
			if err != nil {
				return g, fmt.Errorf("%s: %w", key, err)
			}
			g.Files[key] = text
		case value != "" && strings.HasSuffix(key, "_listen"):
			if moved, ok := moveListener(key, value, from, to.Address); ok {
				g.Settings[key] = moved
			} else {
				g.Omitted = append(g.Omitted, key)
			}
		case slices.Contains(ownURLs, key):
			g.Settings[key] = moveURL(value, from, to.Address)
		default:
			g.Settings[key] = value
		}
	}
	g.Settings["name"] = to.Name
	g.Settings["api_tls_auto"] = "true" // a newcomer without api_tls_cert must not fall back to plain HTTP
	return g, nil
}

// moveListener fails for an address on another network, where the newcomer's address is unknown.
func moveListener(key, listen, from, to string) (string, bool) {
	host, port, _ := net.SplitHostPort(listen)
	portable := host == "" || net.ParseIP(host).IsUnspecified() || config.Loopback(listen)
	if host == from || slices.Contains(clusterPorts, key) && (key != "api_listen" || !portable) {
		return net.JoinHostPort(to, port), true
	}
	return listen, portable
}

func moveURL(text, from, to string) string {
	u, err := url.Parse(text)
	if err != nil || u.Hostname() != from {
		return text
	}
	u.Host = strings.TrimSuffix(net.JoinHostPort(to, u.Port()), ":")
	return u.String()
}
