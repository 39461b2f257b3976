// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package namedimages

import (
	"slices"

	"ferrite/deploy/instance"
	"ferrite/node"
)

// Bounds of what an entry keeps of its former checksums.
const (
	maxFormer    = 32
	formerDigits = 12
)

// entry is an image as it is stored.
type entry struct {
	instance.Image
	Former []string `json:"former,omitempty"` // the first digits of the earlier checksums of its URL, the newest first
}

func (e entry) replacedBy(image instance.Image) entry {
	if e.URL != image.URL {
		return entry{Image: image}
	}

	former := e.Former
	if e.Checksum != "" && e.Checksum != image.Checksum {
		former = slices.Concat([]string{digitsOf(e.Checksum)}, former)
	}
	return entry{Image: image, Former: former[:min(len(former), maxFormer)]}
}

func digitsOf(checksum string) string { return checksum[:min(len(checksum), formerDigits)] }

// Standing says how the checksum of an instance compares with that of its named image.
type Standing int

// The standings.
const (
	Agrees   Standing = iota // or nothing is known against it
	Differs                  // either may be the right one
	Outdated                 // the image had it before it was replaced
)

// Judge compares an instance_info with the image that it names.
func (c Catalog) Judge(info map[string]any) Standing {
	name := node.Text(info["image_name"])
	if name == "" {
		return Agrees
	}

	all, _ := c.read() // a catalog that cannot be read says nothing about the file
	switch sum := all[name].OtherChecksum(info); {
	case sum == "":
		return Agrees
	case slices.Contains(all[name].Former, digitsOf(sum)):
		return Outdated
	default:
		return Differs
	}
}
