// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"maps"
	"net/http"
	"slices"
)

// BMCs that take only one form of a request for virtual media.
const (
	MediaImageOnly Fault = "media-image-only"
	MediaInserted  Fault = "media-inserted"
	MediaNeedsType Fault = "media-needs-type"
	MediaUntyped   Fault = "media-untyped"
	MediaStuck     Fault = "media-stuck"
)

func init() {
	maps.Copy(faults, map[Fault]string{
		MediaImageOnly: "refuses Inserted and WriteProtected for virtual media, as an iLO 4 does",
		MediaInserted:  "needs Inserted and refuses WriteProtected for virtual media, as some of Lenovo's do",
		MediaNeedsType: "needs MediaType to insert virtual media, as some builds of OpenBMC do",
		MediaUntyped:   "shows no MediaTypes for its virtual drives",
		MediaStuck:     "cannot eject its first virtual drive",
	})
}

// refusesMedia returns the fault's answer to the form of a request for a slot, if it has one.
func (c *call) refusesMedia(slot int) (answer, bool) {
	unknown := func(name string) answer { return failure(http.StatusBadRequest, "Base.0.10.PropertyUnknown", "", name) }
	inserts := c.body["Image"] != nil

	switch {
	case c.fault == MediaImageOnly && c.body["Inserted"] != nil:
		return unknown("Inserted"), true
	case (c.fault == MediaImageOnly || c.fault == MediaInserted) && c.body["WriteProtected"] != nil:
		return unknown("WriteProtected"), true
	case c.fault == MediaInserted && c.body["Inserted"] == nil:
		return missing("Inserted"), true
	case c.fault == MediaNeedsType && inserts && !slices.Contains(c.slots[slot].types, text(c.body, "MediaType")):
		return missing("MediaType"), true
	default:
		return answer{}, false
	}
}
