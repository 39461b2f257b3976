// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"regexp"
	"strings"
)

// The keys that may name an image in Glance, in instance_info and in driver_info.
var (
	InstanceImageKeys = []string{ImageSource, "kernel", "ramdisk", "boot_iso"}
	AgentImageKeys    = []string{
		"deploy_kernel", "deploy_ramdisk", "deploy_iso", "rescue_kernel", "rescue_ramdisk", "rescue_iso", "bootloader",
		"redfish_deploy_iso", "redfish_rescue_iso",
	}
)

var imageID = regexp.MustCompile(`^(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// GlanceID returns the ID of the image that a UUID or glance://UUID names; "" = the value is neither.
func GlanceID(value string) string {
	if value = strings.TrimPrefix(value, "glance://"); len(value) != 36 || !imageID.MatchString(value) {
		return ""
	}
	return strings.ToLower(value)
}

// Image is what Glance has said about an image that the sender of a provision request may use.
type Image struct {
	ID, DiskFormat string
	Size           int64
	Sum            string // the checksum that verifies its data; "" = it has none
	Partition      bool

	// These are only shown in instance_info.
	MD5, HashAlgo, HashValue, ContainerFormat string
	Tags                                      []string
	Properties                                map[string]any
}

// checkedImages is the key of driver_internal_info with the images that provision requests have checked, by the keys that name them. No
// request can write it, so the conductors fetch and serve only what it holds.
const checkedImages = "glance_images"

func (n *Node) checked() map[string]any {
	all, _ := n.DriverInternalInfo[checkedImages].(map[string]any)
	return all
}

// CheckedAs returns what the record keeps of the check of an image.
func (n *Node) CheckedAs(key string) Image {
	m, _ := n.checked()[key].(map[string]any)
	size, _ := m["size"].(float64)
	return Image{ID: Text(m["id"]), DiskFormat: Text(m["disk_format"]), Size: int64(size), Sum: Text(m["checksum"]), Partition: m["partition"] == true}
}

// CheckedImage returns the Glance image that image_source names, if a request has checked it.
func (n *Node) CheckedImage() (Image, bool) {
	img := n.CheckedAs(ImageSource)
	return img, img.ID != "" && img.ID == GlanceID(Text(n.InstanceInfo[ImageSource]))
}

// MayBoot reports whether a request has checked a Glance image as a file that the node boots.
func (n *Node) MayBoot(id string) bool {
	for key := range n.checked() {
		if key != ImageSource && n.CheckedAs(key).ID == id {
			return true
		}
	}
	return false
}

// RecordImages writes the request's images into a copy of a node, and forgets those of an instance that ends.
func (m SetProvision) RecordImages(n *Node) {
	m.recordResolved(n)
	all := n.checked()
	if img, ok := m.Images[ImageSource]; ok {
		n.InstanceInfo = img.shownIn(n.InstanceInfo, all[ImageSource] == nil)
	}
	if m.Deploys() || m.Event() == "delete" {
		all = Without(all, InstanceImageKeys...)
	}
	for key, img := range m.Images {
		all = With(all, key, map[string]any{"id": img.ID, "disk_format": img.DiskFormat, "size": float64(img.Size), "checksum": img.Sum, "partition": img.Partition})
	}
	if n.DriverInternalInfo = Without(n.DriverInternalInfo, checkedImages); len(all) > 0 {
		n.DriverInternalInfo = With(n.DriverInternalInfo, checkedImages, all)
	}
}

// shownIn returns instance_info with the image's values in place of an earlier one's. first says that we have recorded no earlier one.
func (img Image) shownIn(info map[string]any, first bool) map[string]any {
	tags := make([]any, len(img.Tags))
	for i, tag := range img.Tags {
		tags[i] = tag
	}
	if first && info["image_properties"] != nil { // Ironic has deployed the instance, and noted the type of that image
		info = Without(info, "image_type")
	}
	info = With(info, "image_tags", tags)
	info["image_properties"] = img.Properties
	for key, value := range map[string]string{
		"image_checksum": img.MD5, "image_os_hash_algo": img.HashAlgo, "image_os_hash_value": img.HashValue,
		"image_disk_format": img.DiskFormat, "image_container_format": img.ContainerFormat,
	} {
		if info[key] = value; value == "" {
			delete(info, key)
		}
	}
	return info
}

// Asked returns the node with the request's config drive and images, for checks ahead of the request.
func (m SetProvision) Asked(n *Node) *Node {
	if len(m.Images) > 0 || m.Resolved != nil || n.DriverInternalInfo[ResolvedImageKey] != nil {
		n = n.Clone()
		m.RecordImages(n)
	}
	if m.Configdrive == nil {
		return n
	}
	return n.WithDrive(m.Configdrive)
}

// AsksForSwift reports whether the node's image_download_source is swift, which is treated as local.
func (n *Node) AsksForSwift() bool {
	return n.InstanceInfo[DownloadSourceKey] == "swift" || n.DriverInfo[DownloadSourceKey] == "swift"
}
