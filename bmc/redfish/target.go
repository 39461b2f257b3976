// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/quirks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

const (
	keyQuiet    = "firmware_update_unresponsive_bmc_wait"
	defaultRoot = "/redfish/v1"
)

const wantedCiphers = "an OpenSSL list that selects a supported suite, like ECDHE+AESGCM:AES256-SHA"

var (
	tlsVersions = map[string]uint16{"": 0, "1.1": tls.VersionTLS11, "1.2": tls.VersionTLS12, "1.3": tls.VersionTLS13}
	hostName    = regexp.MustCompile(`^[a-z0-9_][a-z0-9_.-]*$`)
)

// target is a node's driver_info, checked (spec redfish-driver.md section 1).
type target struct {
	engine.Place
	systemID string   // path of the system, "" = the only one
	quirks   []string // beside those of the vendor
	readBack bool     // a change that does not read back is an error
	quiet    int      // seconds without a request after a firmware update has begun
}

// systemKey is engine.Caller.System. Two spellings of one path must not pass for two systems.
func (t target) systemKey() string { return strings.ToLower(strings.TrimRight(t.systemID, "/")) }

func refusal(n *node.Node, kind node.Kind, format string, args ...any) error {
	return &node.Error{Op: "redfish", Node: n.UUID, Kind: kind, Text: fmt.Sprintf(format, args...)}
}

func badValue(n *node.Node, key, wanted string) error {
	return refusal(n, node.Invalid, "Invalid value %.200q set in driver_info/%s on node %s. Wanted %s.", resource.Text(n.DriverInfo[key]), key, n.UUID, wanted)
}

func (c *Client) target(n *node.Node) (t target, err error) {
	info := n.DriverInfo
	if t.Place, err = parseAddress(n); err != nil {
		return t, err
	}
	t.User, t.Password = resource.Text(info["redfish_username"]), resource.Text(info["redfish_password"])
	id, ok := info["redfish_system_id"].(string)
	if !ok && info["redfish_system_id"] != nil {
		return t, badValue(n, "redfish_system_id", "a path like /redfish/v1/Systems/1")
	}
	if id = strings.TrimSpace(id); id != "" {
		t.systemID = (&url.URL{Path: "/" + strings.TrimLeft(id, "/")}).EscapedPath()
	}
	if t.TLS, err = c.parseVerifyCA(n); err != nil {
		return t, err
	}
	t.Auth = cmp.Or(resource.Text(info["redfish_auth_type"]), c.cfg.AuthType)
	if !slices.Contains([]string{engine.AuthAuto, engine.AuthBasic, engine.AuthSession}, t.Auth) {
		return t, badValue(n, "redfish_auth_type", "basic, session or auto")
	}
	if t.TLS, err = c.parseTLS(n, t.TLS); err != nil {
		return t, err
	}
	if t.quiet = int(c.cfg.FirmwareQuiet.Seconds()); info[keyQuiet] != nil {
		if t.quiet, ok = waitTime(info[keyQuiet]); !ok {
			return t, badValue(n, keyQuiet, "0 to 3600 seconds")
		}
	}
	if t.readBack, ok = resource.Boolean(info[keyReadBack]); info[keyReadBack] == nil {
		t.readBack = true
	} else if !ok {
		return t, badValue(n, keyReadBack, "true or false")
	}
	t.quirks = words(resource.Text(info["redfish_quirks"]))
	if slices.ContainsFunc(t.quirks, func(q string) bool { return !slices.Contains(quirks.Optional, q) }) {
		return t, badValue(n, "redfish_quirks", "some of "+strings.Join(quirks.Optional, ", "))
	}
	return t, nil
}

func parseAddress(n *node.Node) (p engine.Place, err error) {
	given := strings.TrimSpace(resource.Text(n.DriverInfo["redfish_address"]))
	if given == "" {
		return p, refusal(n, node.Invalid, "Missing the following Redfish properties in node %s driver_info: ['redfish_address']", n.UUID)
	}
	address, _ := n.DriverInfo["redfish_address"].(string)
	if a, err := netip.ParseAddr(given); err == nil && a.Is6() {
		address = "[" + given + "]"
	}
	if address = strings.TrimSpace(address); !strings.Contains(address, "://") {
		address = "https://" + address
	}
	if u, err := url.Parse(address); err == nil && u.User == nil && (u.Scheme == "https" || u.Scheme == "http") {
		p.Host, p.Plain = node.Host(u.Hostname()), u.Scheme == "http"
		p.Root = cmp.Or(strings.TrimRight(u.EscapedPath(), "/"), defaultRoot) + "/"
		port, portErr := strconv.ParseUint(cmp.Or(u.Port(), map[bool]string{true: "80", false: "443"}[p.Plain]), 10, 16)
		if _, ipErr := netip.ParseAddr(p.Host); portErr == nil && port > 0 && (ipErr == nil || hostName.MatchString(p.Host)) {
			p.Port = uint16(port)
			return p, nil
		}
	}
	if at := strings.LastIndexByte(given, '@'); at >= 0 {
		given = node.Masked + given[at:]
	}
	return p, refusal(n, node.Invalid, "Invalid Redfish address %.200s set in driver_info/redfish_address on node %s. Wanted a host or a URL like https://bmc7.example:8443, without a login.", given, n.UUID)
}

func (c *Client) parseVerifyCA(n *node.Node) (t engine.TLS, err error) {
	verify, given := n.DriverInfo["redfish_verify_ca"]
	switch on, ok := resource.Boolean(verify); {
	case on || !given || verify == nil && c.cfg.VerifyCA != "":
		t.CA = c.cfg.VerifyCA
	case ok:
		t.Insecure = true
	default:
		t.CA = resource.Text(verify)
		if _, err := os.Stat(t.CA); err != nil {
			return t, badValue(n, "redfish_verify_ca", "true, false, or the path of a file or directory that exists on every conductor")
		}
	}
	return t, nil
}

func (c *Client) parseTLS(n *node.Node, t engine.TLS) (engine.TLS, error) {
	var known bool
	if t.MinVersion, known = tlsVersions[cmp.Or(resource.Text(n.DriverInfo["redfish_tls_minimum_version"]), c.cfg.TLSMinVersion)]; !known {
		return t, badValue(n, "redfish_tls_minimum_version", "1.1, 1.2 or 1.3")
	}
	ciphers := resource.Text(n.DriverInfo["redfish_tls_ciphers"])
	if ciphers != "" && engine.CipherSuites(ciphers) == nil {
		return t, badValue(n, "redfish_tls_ciphers", wantedCiphers)
	}
	t.Ciphers = cmp.Or(ciphers, c.cfg.TLSCiphers)
	return t, nil
}

// validate checks driver_info.
func (d driver) validate(n *node.Node) error { _, err := d.target(n); return err }

func (d driver) newLogin(n, changed *node.Node) bool {
	a, errA := d.target(n)
	b, errB := d.target(changed)
	return errA == nil && errB == nil && a.Endpoint == b.Endpoint && (a.User != b.User || a.Password != b.Password)
}

func (d driver) locate(ctx context.Context, n *node.Node) netip.Addr {
	t, err := d.target(n)
	if err != nil {
		return netip.Addr{}
	}
	c := d.engine.Open(t.Place)
	defer c.Release()
	return c.Locate(ctx)
}

// ping implements bmc.Driver.Ping.
func (d driver) ping(ctx context.Context, n *node.Node) error {
	t, err := d.target(n)
	if err != nil {
		return err
	}
	c := d.engine.Open(t.Place)
	defer c.Release()
	return c.Ping(ctx)
}
