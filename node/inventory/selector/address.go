// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"errors"
	"net/netip"
	"regexp"
	"strings"

	"ferrite/internal/netutil/netaddr"
)

// spelling makes the different ways to write one address equal.
type spelling struct {
	ofTerm func(string) (string, error) // refuses what no node can have; the value is not empty
	ofNode func(string) string
}

var spellings = map[Kind]*spelling{
	MAC:  {macOfTerm, func(mac string) string { return strings.ReplaceAll(mac, ":", "") }},
	IP:   {ipOfTerm, netaddr.Host},
	Host: {hostOfTerm, netaddr.Host},
}

var (
	macSeparators = strings.NewReplacer(":", "", "-", "", ".", "", " ", "")
	macDigits     = regexp.MustCompile(`^([0-9a-f]{12}|[0-9a-f]*\*[0-9a-f*]*)$`)
	ipPattern     = regexp.MustCompile(`^[0-9a-f.:]*\*[0-9a-f.:*]*$`)
	onlyNumbers   = regexp.MustCompile(`^[0-9.]+$`)
)

// macOfTerm returns the bare digits.
func macOfTerm(value string) (string, error) {
	value = strings.TrimPrefix(strings.ToLower(value), "0x")
	if pairs := strings.Split(value, ":"); len(pairs) == 6 {
		for i, pair := range pairs {
			if len(pair) == 1 && pair != "*" { // BSD's arp drops leading zeros
				pairs[i] = "0" + pair
			}
		}
		value = strings.Join(pairs, "")
	}
	if value = macSeparators.Replace(value); !macDigits.MatchString(value) {
		return "", errors.New("wanted a MAC address like 52:54:00:cf:2d:31 or 5254.00cf.2d31, or a part of one with *")
	}
	return value, nil
}

func ipOfTerm(value string) (string, error) {
	host, err := hostOfTerm(value)
	_, notAddress := netip.ParseAddr(host)
	if err != nil || notAddress != nil && !isNetwork(host) && !ipPattern.MatchString(host) {
		return "", errors.New("wanted an IP address like 192.0.2.7, without leading zeros, a network like 192.0.2.0/24, or a part of an address with *")
	}
	return host, nil
}

// hostOfTerm keeps a network, and returns the host of anything else.
func hostOfTerm(value string) (string, error) {
	if network, err := netip.ParsePrefix(value); err == nil && network == network.Masked() {
		return network.String(), nil
	}
	host := netaddr.Host(value)
	if _, err := netip.ParseAddr(host); host == "" || err != nil && onlyNumbers.MatchString(host) {
		return "", errors.New("wanted a host name, a URL, an IP address without leading zeros, or a network like 192.0.2.0/24")
	}
	return host, nil
}

// isNetwork takes a result of hostOfTerm.
func isNetwork(value string) bool { return strings.Contains(value, "/") }

func inNetwork(network, host string) bool {
	prefix, _ := netip.ParsePrefix(network) // hostOfTerm has checked it
	ip, err := netip.ParseAddr(host)
	return err == nil && prefix.Contains(ip)
}
