// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"encoding/base64"
	"maps"
	"slices"
	"strings"
)

// Drivers are the names that a member has enabled: its interfaces by their kind, and its hardware types under Hardware.
type Drivers map[string][]string

// Hardware is the kind under which hardware types are listed beside interfaces.
const Hardware = "hardware"

// numbered are the names that take one bit in gossip, where all names in full would not fit. The list never changes, because members of
// other versions read the bits too. A later name is spelled out.
var numbered = strings.Fields(`
	hardware:ipmi hardware:fake-hardware hardware:redfish hardware:idrac hardware:manual-management
	bios:no-bios bios:fake bios:redfish bios:idrac-redfish
	boot:ipxe boot:pxe boot:http-ipxe boot:http boot:fake boot:redfish-virtual-media boot:idrac-redfish-virtual-media boot:redfish-https
	console:no-console console:fake console:ipmitool-socat console:fake-graphical console:redfish-graphical
	deploy:fake deploy:direct deploy:autodetect deploy:ramdisk deploy:ansible deploy:anaconda deploy:bootc deploy:custom-agent deploy:noop
	firmware:no-firmware firmware:fake firmware:redfish
	inspect:no-inspect inspect:agent inspect:fake inspect:redfish inspect:idrac-redfish
	management:ipmitool management:noop management:fake management:redfish management:idrac-redfish
	network:noop network:flat network:neutron
	power:ipmitool power:fake power:redfish power:idrac-redfish
	raid:no-raid raid:agent raid:fake raid:redfish raid:idrac-redfish
	rescue:no-rescue rescue:agent rescue:fake
	storage:noop storage:cinder storage:external storage:fake
	vendor:ipmitool vendor:no-vendor vendor:fake vendor:redfish vendor:idrac-redfish`)

// Has reports whether a name is enabled. A kind without a list has all names, as in the settings.
func (d Drivers) Has(kind, name string) bool {
	return len(d[kind]) == 0 || slices.Contains(d[kind], name)
}

// Encode returns the value for Member.Drivers. It is equal for equal names in any order, and never empty.
func (d Drivers) Encode() string {
	bits := make([]byte, (len(numbered)+7)/8)
	spelled := map[string]bool{}
	for kind, names := range d {
		for _, name := range names {
			if i := slices.Index(numbered, kind+":"+name); i >= 0 {
				bits[i/8] |= 1 << (i % 8)
			} else {
				spelled[kind+":"+name] = true
			}
		}
	}
	return strings.Join(append([]string{base64.RawStdEncoding.EncodeToString(bits)}, slices.Sorted(maps.Keys(spelled))...), " ")
}

// DecodeDrivers reads Member.Drivers.
func DecodeDrivers(encoded string) Drivers {
	head, spelled, _ := strings.Cut(encoded, " ")
	bits, _ := base64.RawStdEncoding.DecodeString(head) // every member reads the same from a damaged value
	var entries []string
	for i, entry := range numbered {
		if i/8 < len(bits) && bits[i/8]>>(i%8)&1 == 1 {
			entries = append(entries, entry)
		}
	}
	d := Drivers{}
	for _, entry := range append(entries, strings.Fields(spelled)...) {
		kind, name, _ := strings.Cut(entry, ":")
		d[kind] = append(d[kind], name)
	}
	return d
}
