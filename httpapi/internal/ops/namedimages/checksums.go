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

// IsOutdated reports whether an instance_info has a checksum that its named image had before it was replaced.
func (c Catalog) IsOutdated(info map[string]any) bool {
	name := node.Text(info["image_name"])
	if name == "" {
		return false
	}

	all, _ := c.read() // a catalog that cannot be read says nothing about the file
	sum := all[name].OtherChecksum(info)
	return sum != "" && slices.Contains(all[name].Former, digitsOf(sum))
}
