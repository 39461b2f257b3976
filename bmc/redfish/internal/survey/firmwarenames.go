// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"ferrite/node"
)

// role says what an entry of the firmware inventory is to its component.
type role int

const (
	running role = iota
	pending      // it waits to be activated
	spare        // a previous or a backup image
)

// The vendors' names, as slug spells them.
var (
	// dellID is the state of the image, its number, its version and the device. "Current" repeats "Installed".
	dellID = regexp.MustCompile(`^(installed|current|previous|available)-.*?__(.+)$`)
	// changingID is a position in iLO's list, or OpenBMC's hash of the version.
	changingID = regexp.MustCompile(`^([0-9]+|[0-9a-f]{8})$`)

	spareName   = regexp.MustCompile(`(^|[._-])(backup|golden|redundant|recovery|previous|rollback|inactive)($|[._-])`)
	pendingName = regexp.MustCompile(`^staging_|[_-]pending$`)
	bmcName     = regexp.MustCompile(`^(bmc([_-](primary|firmware|active|image))?|((mgx_)?fw_|host)bmc_0|idrac\.embedded\.1(-1)?|ilo(-[0-9]+)?)$`)
	biosName    = regexp.MustCompile(`^(bios(_active)?|(dpu_)?uefi|hostbios_0|bios\.setup\.1-1|system-rom|host-image)$`)

	notInName = regexp.MustCompile(`[^a-z0-9._]+`)
)

// slug makes a text typeable.
func slug(text string) string {
	return strings.Trim(notInName.ReplaceAllString(strings.ToLower(text), "-"), "-.")
}

// idOf returns the last segment of a resource's path as a slug.
func idOf(link string) string {
	id := path.Base(link)
	if plain, err := url.PathUnescape(id); err == nil {
		id = plain
	}
	return slug(id)
}

// nameByID returns the name and the role that an entry's ID gives; no name = the ID says nothing that lasts.
func nameByID(id string) (string, role) {
	if parts := dellID.FindStringSubmatch(id); parts != nil && parts[1] == "installed" {
		return parts[2], running
	} else if parts != nil {
		return parts[2], spare
	}
	switch {
	case changingID.MatchString(id):
		return "", running
	case spareName.MatchString(id):
		return id, spare
	case pendingName.MatchString(id):
		return pendingName.ReplaceAllString(id, ""), pending
	default:
		return id, running
	}
}

// nameOf returns the name of an entry's component, and what the entry is to it. system is the ID of the machine's system.
func nameOf(entry object, system string) (string, role) {
	name, is := nameByID(cmp.Or(slug(entry.Text("Id")), idOf(entry.Link())))
	state := entry.Text("Status", "State")
	if name == "" {
		name = slug(labelOf(entry))
		if state == "Disabled" || spareName.MatchString(name) { // OpenBMC's word for an image that does not run
			is = spare
		}
	}
	if inactive := state == "StandbySpare" || entry.Value("Active") == false; inactive && is == running {
		is = spare
	}
	return commonName(strings.TrimPrefix(name, system+".")), is
}

// commonName returns "bios" and "bmc" for the vendors' words for them, and makes any other name an inventory name.
func commonName(name string) string {
	switch {
	case bmcName.MatchString(name):
		return "bmc"
	case biosName.MatchString(name):
		return "bios"
	case name == "" || name == node.AnyNIC:
		return cmp.Or(name, "unnamed") + "-1"
	default:
		return shortened(name)
	}
}

// shortened replaces the end of a long name with a checksum, so that names that differ only there stay different.
func shortened(name string) string {
	if len(name) <= node.MaxInventoryName {
		return name
	}
	return fmt.Sprintf("%.*s-%08x", node.MaxInventoryName-9, name, crc32.ChecksumIEEE([]byte(name)))
}

// labelOf returns what the BMC calls an entry, with its place if an iLO gives one.
func labelOf(entry object) string {
	label := strings.TrimSpace(entry.Text("Name"))
	if label == "" || label == "Software Inventory" { // OpenBMC's name for every entry
		if label = entry.Text("Id"); changingID.MatchString(label) {
			label = cmp.Or(entry.Text("Description"), label)
		}
	}
	place := cmp.Or(entry.Text("Oem", "Hpe", "DeviceContext"), entry.Text("Oem", "Hp", "DeviceContext"))
	if slices.Contains([]string{"", "System Board", "Embedded Device"}, place) {
		return label
	}
	return label + " (" + place + ")"
}
