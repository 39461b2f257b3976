// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package leases

import (
	"encoding/hex"
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"
)

// lease is what a file last says of an address.
type lease struct {
	address netip.Addr
	mac     string    // "" = it has none, or is not for Ethernet
	expires time.Time // zero = never
	ended   bool      // it was released, declined or reclaimed
}

// Table holds the leases of each MAC address.
type Table map[string][]lease

// Address returns the one valid lease of a device with these MAC addresses.
func (t Table) Address(macs []string, now time.Time) (netip.Addr, error) {
	device := strings.Join(macs, " or ")
	problem := fmt.Errorf("no lease for %s", device)

	var valid []string
	for _, mac := range macs {
		for _, l := range t[mac] {
			switch {
			case l.ended:
			case l.expires.IsZero() || l.expires.After(now):
				valid = append(valid, l.address.String())
			default:
				problem = fmt.Errorf("the lease for %s expired at %s", mac, l.expires.UTC().Format(time.RFC3339))
			}
		}
	}

	switch len(valid) {
	case 0:
		return netip.Addr{}, problem
	case 1:
		return netip.ParseAddr(valid[0])
	}
	slices.Sort(valid)
	return netip.Addr{}, fmt.Errorf("%d leases for %s (%.200s): put the right address into the column bmc", len(valid), device, strings.Join(valid, ", "))
}

var macSeparator = regexp.MustCompile(`[:.\s\pZ\p{Pd}]+`)

// ParseMAC returns a MAC address in lower case with colons; "" = the text is none. It takes groups of any even length, like
// 3CECEF000028, 3cec.ef00.0028 and 3cecef-000028, and six groups without their leading zeros.
func ParseMAC(text string) string {
	groups := macSeparator.Split(strings.TrimSpace(text), -1)
	for i, group := range groups {
		if len(groups) == 6 && len(group) == 1 {
			groups[i] = "0" + group
		} else if len(group)%2 != 0 {
			return ""
		}
	}

	mac, err := hex.DecodeString(strings.Join(groups, ""))
	if err != nil || len(mac) != 6 {
		return ""
	}
	return net.HardwareAddr(mac).String()
}
