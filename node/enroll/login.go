// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"ferrite/node"
)

var (
	hostName    = regexp.MustCompile(`^[a-z0-9_.-]*[a-z][a-z0-9_.-]*$`)
	placeholder = regexp.MustCompile(`^(tb[acd]|todo|none|null|nil|na|#?n/a|unknown|pending|missing|dhcp|xxx+|[?-]+|[\d.]+(\.x+)+)$`)
	// metal3Address matches the addresses of Metal3, whose schemes name a driver.
	metal3Address = regexp.MustCompile(`^(?i)(?:redfish|idrac|ilo5?|ipmi)[a-z0-9-]*(?:\+(https?))?://([^/?#]+)(.*)$`)
	systemPath    = regexp.MustCompile(`(?i)^(.*?)(/redfish/v1/Systems/[^/?#]+)/?$`)
	webPage       = regexp.MustCompile(`(?i)\.(html?|cgi|asp|php)($|[?#])|/#`)
)

func isPlaceholder(text string) bool { return placeholder.MatchString(strings.ToLower(text)) }

func infoKey(reach node.Reach, short string) string {
	return reach.Key(loginKeys[short])
}

// withoutPrefixLength turns the address of an interface, as in NetBox's 192.0.2.7/24, into that of the host. A network stays as it is.
func withoutPrefixLength(address string) string {
	p, err := netip.ParsePrefix(strings.TrimSpace(address))
	if err != nil || p == p.Masked() && p.Bits() < p.Addr().BitLen()-1 {
		return address
	}
	return p.Addr().String()
}

// checkAddress refuses the address of a BMC that cannot work, and quotes it as the user wrote it. endpoint is what the driver makes of it.
func checkAddress(address, endpoint string, reach node.Reach) error {
	address = strings.TrimSpace(address)
	if at := strings.LastIndexByte(address, '@'); at >= 0 {
		return fmt.Errorf("BMC %.80q: wanted the address alone, and the login in bmc_user and bmc_password", node.Masked+address[at:])
	}
	host, _, _ := net.SplitHostPort(endpoint)
	ip, notIP := netip.ParseAddr(host)
	_, notNetwork := netip.ParsePrefix(address)
	var wanted string
	switch metal3, system := metal3Address.FindStringSubmatch(address), systemPath.FindStringSubmatch(address); {
	case isPlaceholder(address):
		wanted = "the address of the BMC, not a placeholder"
	case notNetwork == nil:
		wanted = "the address of one BMC, not that of a network"
	case !reach.URL && strings.Contains(address, "://"):
		wanted = "the host alone, and an IPMI port in bmc_port; a URL needs the driver redfish"
	case !reach.URL && !strings.ContainsAny(endpoint, "[/") && strings.Count(endpoint, ":") == 2:
		wanted = "the host alone, and the port in bmc_port"
	case metal3 != nil:
		scheme := "https"
		if strings.EqualFold(metal3[1], "http") {
			scheme = "http"
		}
		wanted = fmt.Sprintf("%s://%.80s", scheme, metal3[2])
		if system != nil {
			wanted += fmt.Sprintf(", and %.80s in %s", system[2], reach.System)
		}
	case reach.URL && system != nil:
		wanted = fmt.Sprintf("%.80s, and %.80s in %s", system[1], system[2], reach.System)
	case reach.URL && webPage.MatchString(address):
		wanted = "the address of the BMC without the path of its web page"
	case notIP == nil && (ip.IsUnspecified() || ip.IsMulticast() || ip == netip.AddrFrom4([4]byte{255, 255, 255, 255})):
		wanted = "the address of one host"
	case notIP != nil && !hostName.MatchString(host):
		wanted = "a host name, or an IP address without leading zeros"
	default:
		return nil
	}
	return fmt.Errorf("BMC %.80q: wanted %s", address, wanted)
}

// checkByDriver applies the rules by which the driver reads driver_info.
func checkByDriver(info map[string]any, reach node.Reach) error {
	if reach.Check == nil {
		return nil
	}
	if err := reach.Check(&node.Node{UUID: anyNode, DriverInfo: info}); err != nil {
		return errors.New(strings.NewReplacer(" on node "+anyNode, "", " "+anyNode, "").Replace(err.Error())) // it has no UUID yet
	}
	return nil
}

var errNoPassword = errors.New("the BMC password is missing")

func askForPassword(uploaded bool) string {
	return errNoPassword.Error() + advice(uploaded,
		": wanted --bmc-user and --bmc-password-file, or the column bmc_password (--user and --password-file are for the API)",
		": wanted one for all machines, or the column bmc_password")
}

// checkLogin catches what would otherwise fail only when the BMC is first asked, or lock its account.
func checkLogin(n *node.Node, drivers node.Drivers, uploaded bool) error {
	reach := drivers.Of(n, "power").Reach
	address, _ := n.DriverInfo[reach.Address].(string)
	if strings.TrimSpace(address) == "" {
		if other := keyOfOtherDriver(n.DriverInfo, "bmc", drivers, reach); other != "" {
			return fmt.Errorf("the BMC address is in %s, which driver %s does not read: choose the driver %s or the column driver",
				other, n.Driver, advice(uploaded, "with --driver", "in the form"))
		}
		return errors.New("the BMC address is missing: wanted " +
			advice(uploaded, "--bmc or the column bmc, or --leases with the column bmc_mac", "a range of addresses, or the column bmc"))
	}
	if err := checkAddress(address, drivers.Endpoint(n), reach); err != nil {
		return err
	}
	if n.DriverInfo[infoKey(reach, "bmc_password")] == nil {
		return errNoPassword
	}
	for _, key := range []string{"bmc_user", "bmc_password"} {
		if err := checkLoginValue(key, n.DriverInfo[infoKey(reach, key)]); err != nil {
			return err
		}
	}
	return nil
}

var (
	template = regexp.MustCompile(`^\{\{.*\}\}$`)
	mask     = regexp.MustCompile(`^([*•●]{3,}|(?i:[<\[]redacted[>\]]))$`)
)

// checkMasks refuses the other secrets that were copied from an answer of the API, like ipmi_hex_kg_key.
func (b body) checkMasks() error {
	for _, field := range []string{"driver_info", "instance_info"} {
		object, _ := b[field].(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(object)) {
			if object[key] == node.Masked {
				return fmt.Errorf("%s.%.40s is masked, as in an answer of the API: wanted the real value", field, key)
			}
		}
	}
	return nil
}

// checkLoginValue refuses what stands for a user or password, and is not one. It never quotes the value.
func checkLoginValue(key string, value any) error {
	what := "the BMC " + strings.TrimPrefix(key, "bmc_")
	switch v := value.(type) {
	case map[string]any, []any:
		return fmt.Errorf("%s is a list or an object: put a value that begins with [ or { in quotes", what)
	case string:
		switch {
		case mask.MatchString(v):
			return fmt.Errorf("%s is masked, as in an answer of the API: wanted the real one", what)
		case strings.HasPrefix(v, "$ANSIBLE_VAULT;") || template.MatchString(v):
			return fmt.Errorf("%s is a vault or a variable of Ansible: wanted the real one", what)
		case strings.ContainsAny(v, "\r\n"):
			return fmt.Errorf("%s has a line break: write it on one line", what)
		}
	}
	return nil
}

// keyOfOtherDriver returns the member of driver_info under which another driver would find a login key, if the node's own has none.
func keyOfOtherDriver(info map[string]any, short string, drivers node.Drivers, own node.Reach) string {
	for _, name := range slices.Sorted(maps.Keys(drivers)) {
		if other := drivers[name].Reach; other.Address != "" && info[infoKey(own, short)] == nil && info[infoKey(other, short)] != nil {
			return infoKey(other, short)
		}
	}
	return ""
}
