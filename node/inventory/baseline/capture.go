// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"ferrite/node"
)

// Captured is a baseline made from one machine. It has neither a name nor images.
type Captured struct {
	Baseline Baseline            `json:"baseline"`
	LeftOut  map[string][]string `json:"left_out"`         // components and settings, by the reason
	ReadAt   time.Time           `json:"read_at,omitzero"` // the oldest reading behind it
}

// Capture returns the baseline to which a machine is equal, without what belongs to that machine alone. It selects the machine's model.
func Capture(n *node.Node, r Reading) Captured {
	c := Captured{Baseline: Baseline{Selector: cmp.Or(n.Name, n.UUID), BIOS: map[string]string{}}, LeftOut: map[string][]string{}}
	leave := func(why, what string) { c.LeftOut[why] = append(c.LeftOut[why], what) }
	s := n.Summary()
	if s.Model != "" {
		c.Baseline.Selector = strings.TrimSpace(term("vendor", s.Vendor) + " " + term("model", s.Model))
	}
	hasModels := slices.ContainsFunc(r.Components, func(i Installed) bool { return i.Device != "" })
	for _, i := range r.Components {
		switch uncertain := i.Unconfirmed || i.Updating; {
		case i.Version == "" || uncertain:
			leave("without a certain version", i.Component)
		case node.IsNIC(i.Component) && i.Device == "" && hasModels: // its entry would mean the other adapters too
			leave("without a model", i.Component)
		default:
			c.Baseline.Firmware = withComponent(c.Baseline.Firmware, i)
		}
	}
	for _, setting := range r.Settings {
		if why := whyNotShared(setting, s.Serial); why != "" {
			leave(why, setting.Name)
		} else if _, staged := r.Pending[setting.Name]; staged {
			leave("about to change", setting.Name)
		} else {
			c.Baseline.BIOS[setting.Name] = setting.Value
		}
	}
	c.ReadAt = c.Baseline.ReadAt(r.Times)
	return c
}

// term is a selector's term for a value. A double quote cannot be written in one, so a wildcard stands for it.
func term(field, value string) string {
	if value == "" {
		return ""
	}
	return fmt.Sprintf(`%s="%s"`, field, strings.ReplaceAll(value, `"`, "*"))
}

// anyAdapter stands for network adapters, whose names are often their serial numbers.
const anyAdapter = "nic:*"

func withComponent(all []Component, i Installed) []Component {
	if !node.IsNIC(i.Component) {
		return append(all, Component{Component: i.Component, Version: i.Version})
	}
	at := slices.IndexFunc(all, func(c Component) bool { return c.Component == anyAdapter && c.Device == i.Device })
	if at < 0 {
		return append(all, Component{Component: anyAdapter, Device: i.Device, Count: 1, Version: i.Version})
	}
	if all[at].Count++; !all[at].accepts(i.Version) {
		all[at].AlsoAccept = append(all[at].AlsoAccept, i.Version)
	}
	return all
}

// Few registries mark the settings of one machine, so their names and values are judged too.
var (
	ownName = regexp.MustCompile(`(?i)serial_?(number|num|no)|(service|asset)_?tag|uuid|guid|mac_?addr|wwn|wwpn|iqn|nqn|initiator_?name|(host|server)_?name|` +
		`ip(v[46])?_?addr|system_?(date|time)$|boot_?(order|seq)|(set|uefi)boot.*(seq|order|fqdd)`)
	ownValue = regexp.MustCompile(`(?i)([0-9a-f]{2}[:-]){5}[0-9a-f]{2}|mac[:(]? ?[0-9a-f]{12}|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|^iqn\.`)
)

// whyNotShared says why a setting does not belong into a baseline for other machines; "" = it does.
func whyNotShared(s node.BIOSSetting, serial string) string {
	hasSerial := len(serial) > 4 && strings.Contains(s.Value, serial)
	looksOwn := ownName.MatchString(s.Name) || ownValue.MatchString(s.Value) || hasSerial
	switch {
	case isSecret(s) || checkSetting(s.Name, s.Value) != nil:
		return "secret or not printable"
	case isSet(s.ReadOnly):
		return "read-only"
	case isSet(s.Unique) || looksOwn && s.Type != "Boolean":
		return "specific to this machine"
	case s.Value == "":
		return "empty"
	default:
		return ""
	}
}
