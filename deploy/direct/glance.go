// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"errors"
	"fmt"
	"slices"

	"ferrite/deploy/image"
	"ferrite/node"
)

// inGlance reports whether a value names a Glance image that these conductors can serve.
func (c Config) inGlance(value string) bool {
	return c.Cache.CallsGlance() && node.GlanceID(value) != ""
}

// unlessInGlance returns "" for such a value, whose form needs no further check.
func (c Config) unlessInGlance(value string) string {
	if c.inGlance(value) {
		return ""
	}
	return value
}

// DefaultImage reports whether the settings name a Glance image as a kernel or a ramdisk. Every node may boot those.
func (c Config) DefaultImage(id string) bool {
	return c.ByArch.names(id) || slices.ContainsFunc([]string{c.Kernel, c.Ramdisk, c.RescueKernel, c.RescueRamdisk}, func(value string) bool { return node.GlanceID(value) == id })
}

var errNoGlance = errors.New("image_source names an image in Glance: wanted the section [glance] and boot_listen on each conductor, or an http, https or file URL")

// validateGlanceImage checks what Glance has said about a node's image, if a request has asked it. The cache examines the data later.
func (c Config) validateGlanceImage(n *node.Node) error {
	img, checked := n.CheckedImage()
	switch {
	case !c.Cache.CallsGlance():
		return errNoGlance
	case !checked, img.DiskFormat == "", img.DiskFormat == "ami": // the last is a partition image of any format
		return nil
	case !slices.Contains([]string{image.Raw, image.QCOW2, "iso"}, img.DiskFormat):
		return fmt.Errorf("image %s has disk format %.40q: wanted raw or qcow2: run qemu-img convert on it", img.ID, img.DiskFormat)
	}
	return image.Formats(c.Formats).CheckDeclared(img.DiskFormat)
}
