// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package arrival

import (
	"cmp"
	"encoding/pem"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"

	"ferrite/cluster/join"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/internal/config"
	"ferrite/internal/text/redact"
	"ferrite/internal/text/textfile"
)

const tftpServer = "pxe.tftp_server"

// These settings may hold a conductor's own address.
var (
	listeners = []string{"api_listen", "boot_listen", "boot_tls_listen", "tftp_listen", "nats_listen", "ipmi.pet_listen", "redfish.event_listen"}
	apiURLs   = []string{"public_endpoint", "agent_api_url", "deploy.external_callback_url"}
	bootURLs  = []string{"boot_url", "boot_tls_url", "deploy.external_http_url"}
	bareHosts = []string{"console.socat_address", tftpServer}
)

// setAddresses puts all addresses into ferrite.yaml, because Ironic's options give way to those of Ferrite in groups.
// If the hosts share their files, each gets its own address in place of that of the files' host, but not in the URL of a proxy.
func (h *host) setAddresses(all []join.Host, shared bool) {
	s := h.settings
	for _, key := range slices.Concat(listeners, apiURLs, bootURLs, bareHosts) { // the URLs depend on the listeners
		value := s.String(key)
		if value == "" || !s.Given(key) {
			continue
		}

		at := hostIn(value)
		isMember := slices.ContainsFunc(all, func(other join.Host) bool { return sameHost(at, other.Address) })
		isIronics := sameHost(at, s.Ironics("my_ip")) || sameHost(at, s.Ironics("api.host_ip")) || sameHost(at, s.Ironics("host"))
		staysBehind := key == tftpServer && s.String("tftp_listen") == "" // new hosts do not have Ironic's TFTP server
		isOwn := isMember || isIronics && !staysBehind && !everyHostHas(at)
		listensInTrial := h.Loopback() && slices.Contains(listeners, key)
		isURL := slices.Contains(apiURLs, key) || slices.Contains(bootURLs, key)

		switch {
		case isOwn && isURL && !h.serves(key, value, shared):
			h.warn(fmt.Sprintf("%s stays %s, which no conductor serves itself: unless a proxy there leads to Ferrite, correct it in each host's ferrite.yaml",
				key, redact.URLs(value)))
		case shared && isOwn || listensInTrial:
			value = withHost(value, h.Address)
		}
		if isOwn && staysBehind {
			h.warn(tftpServer + " names the conductors' hosts: run a TFTP server on each, or set tftp_listen")
		}
		h.site.Settings[key] = value
	}
}

// serves reports whether the conductor listens at the port of a setting's URL, with its scheme. If the URL moves, that must be at the
// host's address in the cluster.
func (h *host) serves(key, value string, moves bool) bool {
	u, err := url.Parse(value)
	if err != nil {
		return false
	}

	listener := h.listenerFor(key, u.Scheme == "https")
	if listener == "" {
		return false
	}

	listen := cmp.Or(h.site.Settings[listener], h.settings.String(listener))
	at, port, err := net.SplitHostPort(listen)
	if err != nil || port != cmp.Or(u.Port(), defaultPorts[u.Scheme]) {
		return false
	}

	everywhere := at == "" || net.ParseIP(at).IsUnspecified()
	return everywhere || sameHost(at, h.Address) || !moves && !config.Loopback(listen)
}

var defaultPorts = map[string]string{"http": "80", "https": "443"}

// listenerFor returns the listener that could answer a setting's URL; "" = there is none.
func (h *host) listenerFor(key string, tls bool) string {
	switch {
	case slices.Contains(bootURLs, key) && tls:
		return "boot_tls_listen"
	case slices.Contains(bootURLs, key):
		return "boot_listen"
	case tls == h.settings.HTTPS() && !h.settings.OnlySocket():
		return "api_listen"
	default:
		return ""
	}
}

// setAPI finds out how clients reach this conductor itself. The balancer is no choice, because it may still lead to Ironic.
func (h *host) setAPI() {
	h.site.API = settings.OwnAPI(h.settings)
	listen := h.settings.String("api_listen")
	switch {
	case h.settings.OnlySocket() || config.Loopback(listen) && !h.Loopback():
		h.warn("other hosts reach the API only through your proxy: once that leads to Ferrite, name it in admin.env")
	case everyHostHas(hostIn(listen)):
		h.site.API = withHost(h.site.API, h.Address)
	}

	chain, _ := textfile.Certificates(h.settings.String("api_tls_cert")) // it may be only on the host
	for _, cert := range chain {
		h.site.Trust = append(h.site.Trust, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw})...)
	}
	if len(chain) > 0 && chain[0].VerifyHostname(hostIn(h.site.API)) != nil {
		h.warn("the API's certificate is not valid for " + h.site.API + ": replace it in the folder of " + h.Name + ", or put a name that it covers into admin.env")
	}
}

// checkListeners finds files that were given in another order than the hosts.
func (h *host) checkListeners(all []join.Host) error {
	for _, key := range listeners {
		at := hostIn(h.settings.String(key))
		owner := slices.IndexFunc(all, func(member join.Host) bool { return sameHost(at, member.Address) })
		if owner >= 0 && !sameHost(at, h.Address) && !everyHostHas(at) {
			return fmt.Errorf("%s would have %s at %s, the address of %s: give --from in the order of --hosts", h.Name, key, at, all[owner].Name)
		}
	}
	return nil
}

// compare finds what two hosts must not share, and what they must.
func (h *host) compare(other *host) error {
	const advice = "give --from once for each host, with that host's own file"
	mine, theirs := h.settings, other.settings
	sameSignIn := h.newUser == other.newUser && mine.String("auth_strategy") == theirs.String("auth_strategy")
	if !sameSignIn || mine.HTTPS() != theirs.HTTPS() {
		return fmt.Errorf("the files of %s and %s differ in auth_strategy or in the API's TLS: wanted the same for all hosts", other.Name, h.Name)
	}

	for _, key := range listeners {
		at := mine.String(key)
		if at == theirs.String(key) && !everyHostHas(hostIn(at)) {
			return fmt.Errorf("%s and %s would both have %s %s: %s", other.Name, h.Name, key, at, advice)
		}
	}

	for _, key := range []string{"boot_url", "deploy.external_http_url", "console.socat_address"} {
		at := mine.String(key)
		if at != "" && at == theirs.String(key) {
			h.warn(fmt.Sprintf("several hosts have %s %s: let a balancer forward it to them, or %s", key, at, advice))
		}
	}
	return nil
}

func everyHostHas(host string) bool {
	ip := net.ParseIP(host)
	return host == "" || host == "localhost" || ip.IsUnspecified() || ip.IsLoopback()
}

func sameHost(a, b string) bool {
	b = strings.Trim(b, "[]")
	ip := net.ParseIP(a)
	return a == b || ip != nil && ip.Equal(net.ParseIP(b))
}

// hostIn returns the host of a URL, of host:port, or a host as it is.
func hostIn(value string) string {
	if u, err := url.Parse(value); err == nil && u.Host != "" {
		return u.Hostname()
	}
	if host, _, err := net.SplitHostPort(value); err == nil {
		return host
	}
	return value
}

// withHost replaces what hostIn returns.
func withHost(value, host string) string {
	if u, err := url.Parse(value); err == nil && u.Host != "" {
		u.Host = strings.TrimSuffix(net.JoinHostPort(host, u.Port()), ":")
		return u.String()
	}
	if _, port, err := net.SplitHostPort(value); err == nil {
		return net.JoinHostPort(host, port)
	}
	return host
}
