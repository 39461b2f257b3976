// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hostaddr

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
)

// Link is what lies between the addresses and the network cards. The zero value is a single card without a tag.
type Link struct {
	Bond     []string // MAC addresses of its cards, of which the bond takes the first
	BondMode string   // one of bondModes, if there is a bond
	VLAN     int      // 0 = untagged
}

// Plain reports whether the addresses are on a single card without a tag.
func (l Link) Plain() bool { return len(l.Bond) == 0 && l.VLAN == 0 }

// Describe names the bond and the VLAN, like "a bond of 2 cards (802.3ad), VLAN 100".
func (l Link) Describe() string {
	var parts []string
	if len(l.Bond) > 0 {
		parts = append(parts, fmt.Sprintf("a bond of %d cards (%s)", len(l.Bond), l.BondMode))
	}
	if l.VLAN > 0 {
		parts = append(parts, fmt.Sprint("VLAN ", l.VLAN))
	}
	return strings.Join(parts, ", ")
}

const (
	defaultBondMode = "active-backup" // it needs nothing from the switch
	lacp            = "802.3ad"
	maxVLAN         = 4094

	// linkCheckMS is how often a bond looks at the carrier of its cards. Without it, the bond would not notice a pulled cable.
	linkCheckMS = 100.0
)

// bondModes are those of Linux, in the order of their numbers.
var bondModes = []string{"balance-rr", defaultBondMode, "balance-xor", "broadcast", lacp, "balance-tlb", "balance-alb"}

// ParseBondMode returns the name of a mode that is given by its name, by its number, or as lacp. "" stays "".
func ParseBondMode(text string) (string, error) {
	mode := strings.ReplaceAll(strings.ToLower(strings.TrimSpace(text)), "_", "-")
	switch number, err := strconv.Atoi(mode); {
	case mode == "lacp":
		return lacp, nil
	case err == nil && number >= 0 && number < len(bondModes):
		return bondModes[number], nil
	case mode == "" || slices.Contains(bondModes, mode):
		return mode, nil
	}
	return "", fmt.Errorf("the bond's mode is %.40q: wanted one of %s", text, strings.Join(bondModes, ", "))
}

// ParseVLAN returns the number of a VLAN, or 0 for "".
func ParseVLAN(text string) (int, error) {
	if text = strings.TrimSpace(text); text == "" {
		return 0, nil
	}
	id, err := strconv.Atoi(strings.TrimSuffix(text, ".0")) // some programs write that in a column with empty cells
	if err != nil || id < 1 || id > maxVLAN {
		return 0, fmt.Errorf("vlan is %.40q: wanted one number from 1 to %d, or nothing for an untagged network", text, maxVLAN)
	}
	return id, nil
}

// parseLink ignores a mode without a bond, because a file may give one for all machines.
func parseLink(t Text) (l Link, err error) {
	mode, badMode := ParseBondMode(t.BondMode)
	if l.VLAN, err = ParseVLAN(t.VLAN); err != nil || badMode != nil {
		return l, cmp.Or(err, badMode)
	}
	members := split(t.Bond)
	switch {
	case len(members) == 0:
		return l, nil
	case len(members) == 1:
		return l, errors.New("a bond needs at least two network cards, found one")
	case len(members) > maxValues:
		return l, fmt.Errorf("wanted at most %d network cards in a bond, found %d", maxValues, len(members))
	}
	for _, member := range members {
		mac, err := net.ParseMAC(member)
		if err != nil {
			return l, fmt.Errorf("bond: wanted MAC addresses, found %.40q", member)
		} else if slices.Contains(l.Bond, mac.String()) {
			return l, fmt.Errorf("the bond has the card %s twice", mac)
		}
		l.Bond = append(l.Bond, mac.String())
	}
	l.BondMode = cmp.Or(mode, defaultBondMode)
	return l, nil
}

// links returns the links of a document from the bottom up, and the ID of the one that gets the addresses. mac is the card if there is no bond.
func (l Link) links(mac string) (links []any, top string) {
	cards := l.Bond
	if len(cards) == 0 {
		cards = []string{mac}
	}
	var ids []any
	for i, card := range cards {
		top = "port" + strconv.Itoa(i)
		links, ids = append(links, map[string]any{"id": top, "type": "phy", "ethernet_mac_address": card}), append(ids, top)
	}
	if len(l.Bond) > 0 {
		top = "bond0"
		links = append(links, map[string]any{
			"id": top, "type": "bond", "ethernet_mac_address": cards[0], "bond_links": ids, "bond_mode": l.BondMode, "bond_miimon": linkCheckMS,
		})
	}
	if l.VLAN > 0 { // cloud-init fails without vlan_mac_address
		below := top
		top = "vlan" + strconv.Itoa(l.VLAN)
		links = append(links, map[string]any{"id": top, "type": "vlan", "vlan_link": below, "vlan_id": float64(l.VLAN), "vlan_mac_address": cards[0]})
	}
	return links, top
}

// readLinks fills in the bond and the VLAN of a document, and returns its first card.
func (t *Text) readLinks(data map[string]any) (mac string) {
	var cards []string
	for _, link := range objects(data["links"]) {
		switch text(link["type"]) {
		case "phy":
			cards = append(cards, text(link["ethernet_mac_address"]))
		case "bond":
			t.Bond, t.BondMode = strings.Join(cards, " "), text(link["bond_mode"])
			cards = cards[:min(len(cards), 1)]
		case "vlan":
			t.VLAN = fmt.Sprint(link["vlan_id"])
		}
	}
	if first, err := net.ParseMAC(cmp.Or(cards...)); err == nil {
		return first.String()
	}
	return ""
}
