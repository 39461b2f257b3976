// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import (
	"fmt"
	"slices"
	"strings"
)

// external are the transports of SD cards, sticks and the volumes of a SAN, as lsblk names them.
var external = []string{"usb", "fc", "fcoe", "iscsi"}

// Size returns the bytes of a disk; 0 = not known.
func Size(disk map[string]any) int64 { return int64(min(max(number(disk["size"]), 0), 1<<62)) }

// Transport names how a disk is attached, like "sata" or "usb"; "" = not known. Older agents show it only in the disk's path.
func Transport(disk map[string]any) string {
	named := firstText(disk["tran"])
	if named != "" {
		return strings.ToLower(named)
	}
	path, _ := disk["by_path"].(string)
	if i := slices.IndexFunc(external, func(name string) bool { return strings.Contains(path, "-"+name+"-") }); i >= 0 {
		return external[i]
	}
	return ""
}

// External reports whether a disk is attached by USB, Fibre Channel or iSCSI.
func External(disk map[string]any) bool { return slices.Contains(external, Transport(disk)) }

// Identifies reports whether the hints in force name a disk by its serial number or WWN, which no replacement shares.
func Identifies(properties, instance map[string]any) bool {
	hints, _, _ := read(properties, instance)
	return hints.identifies()
}

// Kind describes a disk in words that hold for all machines of a model: "/dev/sda (447 GiB, sata, MZ7LH480)".
func Kind(disk map[string]any) string { return label(disk, nil) }

// Label describes a disk to a user: "/dev/sda (447 GiB, sata, MZ7LH480, serial S4EV)".
func Label(disk map[string]any) string { return label(disk, identities) }

func label(disk map[string]any, identities []string) string {
	facts := []string{fmt.Sprintf("%.0f GiB", number(disk["size"])/gibibyte)}
	for _, fact := range slices.Concat(texts(Transport(disk)), texts(disk["model"])) {
		facts = append(facts, fmt.Sprintf("%.60s", fact))
	}
	if i := slices.IndexFunc(identities, func(key string) bool { return len(texts(disk[key])) > 0 }); i >= 0 {
		facts = append(facts, fmt.Sprintf("%s %.100s", identities[i], texts(disk[identities[i]])[0]))
	}
	return fmt.Sprintf("%.80s (%s)", append(texts(disk["name"]), "a disk")[0], strings.Join(facts, ", "))
}
