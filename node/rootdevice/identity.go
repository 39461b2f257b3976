// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// longestID bounds a serial number or WWN that is taken for an identity, and so stored.
const longestID = 200

// placeholders are what disks and their adapters report instead of a serial number, besides zeros.
var placeholders = []string{"0123456789", "0123456789abcdef", "123456789", "1234567890", "n/a", "none", "not available", "not specified", "null", "unknown"}

// idOf returns a field that can identify a disk, as the agent compares it; "" = it is missing or a placeholder.
func idOf(disk map[string]any, key string) string { return asID(firstText(disk[key])) }

func asID(text string) string {
	if text == "" || len(text) > longestID {
		return ""
	}
	id := strings.ToLower(text)
	if strings.TrimLeft(strings.TrimPrefix(id, "0x"), "0.-_ ") == "" || slices.Contains(placeholders, id) {
		return ""
	}
	return id
}

// firstText returns the first of a field's texts; "" = it has none.
func firstText(field any) string {
	if text, ok := field.(string); ok {
		return strings.TrimSpace(text)
	}
	return cmp.Or(texts(field)...)
}

func serialOf(disk map[string]any) string { return idOf(disk, "serial") }

// wwnOf prefers the long form, because the volumes of one controller or storage system share the short one.
func wwnOf(disk map[string]any) string {
	return cmp.Or(idOf(disk, "wwn_with_extension"), idOf(disk, "wwn"))
}

// Name returns the device name of a disk, which holds for one boot.
func Name(disk map[string]any) string {
	name, _ := disk["name"].(string)
	return name
}

// IsArray reports whether a device is a software array. The agent lists it beside its members, without saying which they are.
func IsArray(disk map[string]any) bool { return strings.HasPrefix(Name(disk), "/dev/md") }

// Remote reports whether other machines may reach a disk too. A multipath device does not show how it is attached, so it counts.
func Remote(disk map[string]any) bool {
	return External(disk) && Transport(disk) != "usb" || strings.HasPrefix(Name(disk), "/dev/dm-")
}

// Same reports whether two devices of one listing are one disk, which they also are as two paths to it.
func Same(a, b map[string]any) bool {
	if Name(a) != "" && Name(a) == Name(b) {
		return true
	}
	return Size(a) == Size(b) && volumeOf(a) != "" && volumeOf(a) == volumeOf(b)
}

// volumeOf returns what all paths to a disk have in common; "" = they could not be recognized. A serial number is not enough for a local
// disk, since a RAID controller may give its own to all volumes.
func volumeOf(disk map[string]any) string {
	wwn, serial := wwnOf(disk), serialOf(disk)
	if wwn == "" && (serial == "" || !Remote(disk)) {
		return ""
	}
	return fmt.Sprintf("%q %q %d", wwn, serial, Size(disk))
}

// Identity returns what finds a disk in a later listing: its size, and its serial number and WWN unless another disk among the present
// ones has them too. nil = it has neither of its own.
func Identity(disk map[string]any, among []map[string]any) map[string]any {
	identity := map[string]any{"size": float64(Size(disk))}
	for key, id := range map[string]func(map[string]any) string{"serial": serialOf, "wwn": wwnOf} {
		own := id(disk)
		shares := func(other map[string]any) bool { return id(other) == own && !Same(disk, other) }
		if own != "" && !slices.ContainsFunc(among, shares) {
			identity[key] = own
		}
	}
	if identity["serial"] != nil { // people read it from a label
		identity["serial"] = texts(disk["serial"])[0]
	}
	if len(identity) == 1 {
		return nil
	}
	return identity
}

// Find returns the disk of a listing that has an Identity; nil = none has, or several.
//
// Either part is enough, because agents and kernels differ in how they spell the other. A serial number must then come with the size.
func Find(identity map[string]any, among []map[string]any) map[string]any {
	wwn, serial := wwnOf(identity), serialOf(identity)
	hasSerial := func(d map[string]any) bool { return serial != "" && serialOf(d) == serial }
	found := prefer(where(among, func(d map[string]any) bool { return wwn != "" && wwnOf(d) == wwn }), hasSerial)
	if len(found) == 0 {
		found = where(among, func(d map[string]any) bool { return hasSerial(d) && Size(d) == Size(identity) })
	}
	if len(found) == 0 || slices.ContainsFunc(found, func(d map[string]any) bool { return !Same(d, found[0]) }) {
		return nil
	}
	return found[0]
}

// HintsFor returns hints that match a disk under any name, and no other disk among the present ones; nil = there are none.
func HintsFor(disk map[string]any, among []map[string]any) map[string]any {
	for _, key := range partitionKeys {
		if idOf(disk, key) == "" || operatorOf(idOf(disk, key)) != "" {
			continue
		}
		hints := map[string]any{key: texts(disk[key])[0]}
		parsed, err := Parse(hints)
		matchesOther := func(d map[string]any) bool { return parsed.Matches(d) && !Same(d, disk) }
		if err == nil && !slices.ContainsFunc(among, matchesOther) {
			return hints
		}
	}
	return nil
}

// identifies reports whether the hints name a serial number or WWN.
func (hints Hints) identifies() bool {
	return hints.Spells(partitionKeys...)
}

// ProtectsByIdentity reports whether a node's skip list names a disk by its serial number or WWN, so that it means that disk on any machine.
func ProtectsByIdentity(properties, disk map[string]any) bool {
	if !HasSkipList(properties) {
		return false
	}
	list, _ := ParseSkipList(properties[SkipKey]) // a list with a mistake protects nothing
	return slices.ContainsFunc(list, func(h Hints) bool { return h.identifies() && h.Matches(disk) })
}

// ProtectedIDs returns the serial numbers and WWNs that a node's skip list names.
func ProtectedIDs(properties map[string]any) (ids []string) {
	list, _ := ParseSkipList(properties[SkipKey]) // a list with a mistake protects nothing
	for _, h := range slices.Concat(list...) {
		if (Hints{h}).identifies() {
			id, _ := url.PathUnescape(h.values[0]) // Parse has escaped it
			ids = append(ids, id)
		}
	}
	return ids
}
