// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hostaddr

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
)

// Card is a network card of a machine, as its ports and its inventory show it.
type Card struct {
	MAC       string // in lower case with colons
	Port      bool   // the node has a port for it
	Inspected bool   // the inventory lists it
	Name      string // in the inventory, like eno1
	NoCarrier bool   // it had no link when it was inspected
	SpeedMbps int    // 0 = not known
	Group     string // name, or else UUID, of its port group; "" = none
	GroupMode string
}

// Cards are all known network cards of one machine.
type Cards []Card

// PortCards returns the cards of a machine of which only the ports are known.
func PortCards(macs []string) (cards Cards) {
	for _, mac := range macs {
		cards = append(cards, Card{MAC: mac, Port: true})
	}
	return cards
}

// WithPorts returns the cards as they will be once the machine has exactly these ports.
func (cards Cards) WithPorts(macs []string) (all Cards) {
	for _, c := range cards {
		if c.Port = slices.Contains(macs, c.MAC); c.Port || c.Inspected {
			all = append(all, c)
		}
	}
	for _, added := range PortCards(macs) {
		if !slices.ContainsFunc(cards, func(c Card) bool { return c.MAC == added.MAC }) {
			all = append(all, added)
		}
	}
	return all
}

// maxDeviceName is the longest name that Linux gives a network device.
const maxDeviceName = 15

// Parse is the function Parse for this machine. The bond may also name inspected cards like eno1, a port group, or "all" for all ports.
// The warnings are about a bond that may not work, by an inventory that may be outdated.
func (cards Cards) Parse(t Text) (c Config, warnings []string, err error) {
	members, err := cards.named(split(t.Bond))
	if err != nil {
		return c, nil, err
	}
	if t.BondMode, err = cards.modeFor(members, t.BondMode); err != nil {
		return c, nil, err
	}
	t.Bond = members.macs()
	if c, err = Parse(t); err != nil {
		return c, nil, err
	}
	return c, cards.doubts(members, c.BondMode), nil
}

func (cards Cards) where(test func(Card) bool) Cards {
	return slices.DeleteFunc(slices.Clone(cards), func(c Card) bool { return !test(c) })
}

func (cards Cards) macs() string {
	var macs []string
	for _, c := range cards {
		macs = append(macs, c.MAC)
	}
	return strings.Join(macs, " ")
}

func (c Card) label() string {
	if c.Name == "" {
		return c.MAC
	}
	return fmt.Sprintf("%s (%.40q)", c.MAC, c.Name)
}

// named returns the cards that the words of a bond stand for.
func (cards Cards) named(words []string) (members Cards, _ error) {
	if len(words) > maxValues {
		return nil, fmt.Errorf("wanted at most %d network cards in a bond, found %d", maxValues, len(words))
	}
	for _, word := range words {
		mac, _ := net.ParseMAC(word)
		found := cards.where(func(c Card) bool {
			return c.MAC == mac.String() || c.Name == word || c.Group == word || c.Port && strings.EqualFold(word, "all")
		})
		if len(found) == 0 {
			return nil, fmt.Errorf("bond: the machine has no network card or port group %.40q: %s", word, cards.choices())
		}
		members = append(members, found...)
	}
	return members, nil
}

func (cards Cards) choices() string {
	if len(cards) == 0 {
		return "inspect it, or give it ports with the column mac"
	}
	var labels []string
	for _, c := range cards {
		labels = append(labels, c.label())
	}
	text := fmt.Sprintf("it has %.400s", strings.Join(labels, ", "))
	if !slices.ContainsFunc(cards, func(c Card) bool { return c.Name != "" }) {
		text += "; names like eno1 are known only after an inspection"
	}
	return text
}

// modeFor returns the mode of a bond. A port group says how the switch is set up, so a bond of its cards must agree with it.
func (cards Cards) modeFor(members Cards, given string) (string, error) {
	mode, err := ParseBondMode(given)
	grouped := members.where(func(c Card) bool { return c.Group != "" })
	if err != nil || len(grouped) == 0 {
		return mode, err
	}
	name := grouped[0].Group
	inGroup := func(c Card) bool { return c.Group == name }
	if group := cards.where(inGroup); len(members) != len(group) || len(members.where(inGroup)) != len(group) {
		return "", fmt.Errorf("bond: the card %s is in the port group %.40q: wanted exactly the cards of that group, %.400s", grouped[0].MAC, name, group.macs())
	}
	own, err := ParseBondMode(grouped[0].GroupMode)
	if err != nil {
		return "", fmt.Errorf("port group %.40q: %w", name, err)
	} else if mode != "" && own != "" && mode != own {
		return "", fmt.Errorf("the bond's mode is %s, but that of the port group %.40q is %s: leave the mode out, or change the port group", mode, name, own)
	}
	return cmp.Or(own, mode), nil
}

func (cards Cards) doubts(members Cards, mode string) (warnings []string) {
	inspected := slices.ContainsFunc(cards, func(c Card) bool { return c.Inspected })
	speeds := map[int]bool{}
	for _, c := range members {
		switch {
		case inspected && !c.Inspected:
			warnings = append(warnings, fmt.Sprintf("the inventory lacks the bond's card %s: if the machine does too, cloud-init sets up no network at all", c.MAC))
		case c.NoCarrier:
			warnings = append(warnings, fmt.Sprintf("the bond's card %s had no link when it was inspected: check its cable", c.label()))
		case c.SpeedMbps > 0:
			speeds[c.SpeedMbps] = true
		}
	}
	if len(speeds) > 1 && mode == lacp {
		warnings = append(warnings, "the bond's cards had different speeds when they were inspected, and 802.3ad uses only cards of one speed at a time")
	}
	return warnings
}

// VLANWarnings says why a VLAN directly on the card with a MAC address may not work.
func (cards Cards) VLANWarnings(l Link, mac string) (warnings []string) {
	if l.VLAN == 0 || len(l.Bond) > 0 {
		return nil
	}
	for _, c := range cards.where(func(c Card) bool { return c.MAC == mac }) {
		if device := c.Name + "." + strconv.Itoa(l.VLAN); len(device) > maxDeviceName {
			warnings = append(warnings, fmt.Sprintf("cloud-init would name the VLAN's device %.60q, and Linux allows %d characters: "+
				"use a bond, or an image that gives the card a shorter name", device, maxDeviceName))
		}
		if c.Group != "" {
			warnings = append(warnings, fmt.Sprintf("the VLAN's card is in the port group %.40q, so the switch may expect a bond: name that group as the bond", c.Group))
		}
	}
	return warnings
}
