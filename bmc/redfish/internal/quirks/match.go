// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package quirks

import (
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
)

// Software is a family of BMC firmware. One brand may sell several.
type Software string

// OpenBMC serves Redfish with bmcweb.
const OpenBMC Software = "openbmc"

// SoftwareOf returns the family that a manager shows, "" if it is none of the above.
func SoftwareOf(manager resource.Object) Software {
	if strings.EqualFold(manager.Text("Model"), "OpenBMC") || manager.Object("Oem").Has("OpenBmc") {
		return OpenBMC
	}
	return ""
}

// BMC is what the rows are compared with.
type BMC struct {
	Vendor  []string               // the words of its vendor's names, in lower case
	Model   string                 // of the system
	Manager func() resource.Object // costs a request, so it is asked last; it returns nil if there is none to read
}

// Has reports whether a row gives the BMC a quirk.
func (b BMC) Has(q Quirk) bool {
	return slices.ContainsFunc(table, func(r row) bool { return r.quirk == q && b.meets(r) })
}

func (b BMC) meets(r row) bool {
	isOwn := func(word string) bool { return slices.Contains(b.Vendor, word) }
	switch {
	case r.vendors != "" && !slices.ContainsFunc(strings.Fields(r.vendors), isOwn):
		return false
	case r.exceptModel != "" && strings.EqualFold(b.Model, r.exceptModel):
		return false
	case r.model != "" && !strings.EqualFold(b.Model, r.model):
		return false
	case r.exceptMajor != "" && slices.Contains(strings.Fields(r.exceptMajor), b.majorVersion()):
		return false
	default:
		return r.software == "" || r.software == SoftwareOf(b.manager())
	}
}

func (b BMC) manager() resource.Object {
	if b.Manager == nil {
		return nil
	}
	return b.Manager()
}

func (b BMC) majorVersion() string {
	major, _, _ := strings.Cut(b.manager().Text("FirmwareVersion"), ".")
	return major
}
