// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agreement

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"ferrite/cluster"
	"ferrite/node"
)

// Settings are the settings that must be equal on all conductors (L4). The drivers belong to them only below cluster version 3, where
// a conductor of release 0.4.0 may join. They have three parts, by the age of their names. That
// release compares the records and the gossiped hashes byte for byte, so each part has a record and a gossip field of its own.
type Settings struct {
	Valid         time.Duration
	HardwareTypes []string            // the enabled ones that version 0.1.0 knows
	Enabled       map[string][]string // the enabled interfaces that version 0.1.0 knows, by kind
	Added         map[string][]string `json:",omitempty"` // the enabled names that version 0.2.0 added, by setting
	Newer         map[string]bool     `json:",omitempty"` // whether each later name that this version knows is enabled, by "KIND:NAME"
}

// released holds, by kind, the names that version 0.1.0 knows and those that 0.2.0 added. It never changes. A name counts
// even if no driver served it, like "neutron": the releases accept it in their settings, and hash it when it is enabled.
var released = map[string]struct{ first, added string }{
	cluster.Hardware: {"ipmi fake-hardware", "redfish idrac"},
	"bios":           {"no-bios fake", "redfish idrac-redfish"},
	"boot":           {"ipxe pxe http-ipxe http fake", "redfish-virtual-media idrac-redfish-virtual-media redfish-https"},
	"console":        {"no-console fake", "ipmitool-socat fake-graphical redfish-graphical"},
	"deploy":         {"fake direct autodetect ramdisk ansible anaconda bootc custom-agent", ""},
	"firmware":       {"no-firmware fake", "redfish"},
	"inspect":        {"no-inspect agent fake", "redfish idrac-redfish"},
	"management":     {"ipmitool noop fake", "redfish idrac-redfish"},
	"network":        {"noop flat neutron", ""},
	"power":          {"ipmitool fake", "redfish idrac-redfish"},
	"raid":           {"no-raid agent fake", "redfish idrac-redfish"},
	"rescue":         {"no-rescue agent fake", ""},
	"storage":        {"noop cinder external fake", ""},
	"vendor":         {"ipmitool no-vendor fake", "redfish idrac-redfish"},
}

// setting returns the key of the setting that enables the names of a kind.
func setting(kind string) string {
	if kind == cluster.Hardware {
		return "enabled_hardware_types"
	}
	return "enabled_" + kind + "_interfaces"
}

// Of extracts the settings from a policy.
func Of(p *node.Policy) Settings {
	a := Settings{Valid: p.Valid, Enabled: map[string][]string{}, Added: map[string][]string{}, Newer: map[string]bool{}}
	a.HardwareTypes = a.split(cluster.Hardware, p.Types.Names(), slices.Sorted(slices.Values(p.HardwareTypes)))
	for kind, names := range p.Enabled {
		a.Enabled[kind] = a.split(kind, p.Types.Interfaces(kind), names)
	}
	return a
}

// split sorts the names of a kind into Added and Newer, and returns the enabled ones that version 0.1.0 knows.
func (a Settings) split(kind string, known, enabled []string) []string {
	inFirst, inAdded := strings.Fields(released[kind].first), strings.Fields(released[kind].added)
	first := []string{}
	a.Added[setting(kind)] = nil
	for _, name := range enabled {
		if slices.Contains(inFirst, name) {
			first = append(first, name)
		} else if slices.Contains(inAdded, name) {
			a.Added[setting(kind)] = append(a.Added[setting(kind)], name)
		}
	}
	for _, name := range known {
		if !slices.Contains(inFirst, name) && !slices.Contains(inAdded, name) {
			a.Newer[kind+":"+name] = slices.Contains(enabled, name)
		}
	}
	return first
}

// Released is the part that version 0.1.0 knows.
func (a Settings) Released() Settings { a.Added, a.Newer = nil, nil; return a }

func (a Settings) added() Settings { return Settings{Added: a.Added} }

// Announce writes the settings into a member's gossip. The newer names are spelt out, because a hash of them could be compared only
// with a version that knows exactly the same ones.
func (a Settings) Announce(m *cluster.Member) {
	m.Settings, m.AddedSettings = a.Released().hash(), a.added().hash()
	var names []string
	for _, name := range slices.Sorted(maps.Keys(a.Newer)) {
		names = append(names, map[bool]string{true: "+", false: "-"}[a.Newer[name]]+name)
	}
	m.NewerNames = strings.Join(names, " ")
}

// contradicts reports whether a member announces the opposite for a newer name that both know, or may yet do so.
func (a Settings) contradicts(m cluster.Member) bool {
	return m.Incomplete || slices.ContainsFunc(strings.Fields(m.NewerNames), func(entry string) bool {
		here, known := a.Newer[entry[1:]]
		return known && here != (entry[0] == '+')
	})
}

// over encodes the record that replaces a stored one. It keeps the newer names that only other versions know.
func (a Settings) over(stored Settings) []byte {
	if a.Newer != nil && stored.Newer != nil {
		names := maps.Clone(stored.Newer)
		maps.Copy(names, a.Newer)
		a.Newer = names
	}
	b, _ := json.Marshal(a) // plain fields cannot fail
	return b
}

// hash names settings in few bytes.
func (a Settings) hash() string {
	sum := sha256.Sum256(a.over(Settings{}))
	return hex.EncodeToString(sum[:4])
}

// decode reads what a conductor has written, perhaps one of another version.
func decode(b []byte) (a Settings, err error) {
	if len(b) > 0 {
		err = json.Unmarshal(b, &a)
	}
	return a, err
}

// difference names the first setting that differs, "" = none does. A setting or a name that only one side has is unknown to the other's
// version and does not count.
func difference(theirs, mine Settings) string {
	if theirs.Valid != 0 && theirs.Valid != mine.Valid {
		return differs("the validity of permits", theirs.Valid, mine.Valid)
	}
	if theirs.HardwareTypes != nil && !slices.Equal(theirs.HardwareTypes, mine.HardwareTypes) {
		return differs(setting(cluster.Hardware), listed(theirs.HardwareTypes), listed(mine.HardwareTypes))
	}
	for _, kind := range slices.Sorted(maps.Keys(theirs.Enabled)) {
		if here, known := mine.Enabled[kind]; known && !slices.Equal(theirs.Enabled[kind], here) {
			return differs(setting(kind), listed(theirs.Enabled[kind]), listed(here))
		}
	}
	for _, setting := range slices.Sorted(maps.Keys(theirs.Added)) {
		if here, known := mine.Added[setting]; known && !slices.Equal(theirs.Added[setting], here) {
			return fmt.Sprintf("%s includes %s there and %s here", setting, listed(theirs.Added[setting]), listed(here))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(theirs.Newer)) {
		if here, known := mine.Newer[name]; known && here != theirs.Newer[name] {
			kind, name, _ := strings.Cut(name, ":")
			return fmt.Sprintf("%s includes %s %s only", setting(kind), name, map[bool]string{true: "here", false: "there"}[here])
		}
	}
	return ""
}

func differs(name string, theirs, mine any) string {
	return fmt.Sprintf("%s is %v there and %v here", name, theirs, mine)
}

// listed writes names as a setting takes them, since their order must agree too.
func listed(names []string) string {
	if len(names) == 0 {
		return "none"
	}
	return strings.Join(names, ",")
}
