// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"ferrite/internal/text/redact"
)

// ResolvedImage is what the request for a deployment has found at image_source: a disk image in a registry, or else a compressed file.
type ResolvedImage struct {
	Source          string // the ImageSourceID that it holds for
	Manifest, Layer string // digests in the registry, which has shown them for the node's pull secret; "" = a compressed file
	Size            int64  // of the layer
}

// Keys of the node that are about its image.
const (
	// ResolvedImageKey is the key of driver_internal_info with a ResolvedImage. Every owner of the flow writes that layer, wherever the tag moves.
	ResolvedImageKey = "resolved_image"
	// addedLocal marks that record if it has put downloadSource into instance_info.
	addedLocal        = "added_download_source"
	DownloadSourceKey = "image_download_source"
)

// ImageSourceID stands for the value of image_source in a request. It would confirm a guess of the URL's password, so it must be neither
// stored nor shown (L3).
func (n *Node) ImageSourceID() string { return sourceDigest(Text(n.InstanceInfo[ImageSource])) }

func sourceDigest(source string) string { return fmt.Sprintf("%.16x", sha256.Sum256([]byte(source))) }

// recordedSourceID stands for image_source in the record, and does not depend on the URL's secrets. Without any it is ImageSourceID,
// as in the records of 0.3.0. The URL of a registry has none.
func (n *Node) recordedSourceID() string {
	source := Text(n.InstanceInfo[ImageSource])
	if masked := redact.URLSecrets(source); masked != source {
		return Masked + sourceDigest(masked)
	}
	return sourceDigest(source)
}

// WithoutSourceDigest returns the node without the ImageSourceID that 0.3.0 has recorded for a URL that may have a secret; n itself if
// it has none.
func (n *Node) WithoutSourceDigest() *Node {
	record, _ := n.DriverInternalInfo[ResolvedImageKey].(map[string]any)
	if record == nil || record["layer"] != nil {
		return n
	}
	stored, id := Text(record["source"]), n.recordedSourceID()
	if stored == id || strings.HasPrefix(stored, Masked) {
		return n
	}
	if stored != n.ImageSourceID() { // it stands for an earlier URL
		id = Masked
	}
	n = n.Clone()
	n.DriverInternalInfo = With(n.DriverInternalInfo, ResolvedImageKey, With(record, "source", id))
	return n
}

// ResolvedImage returns what a request has found at the present image_source; nil = nothing.
func (n *Node) ResolvedImage() *ResolvedImage {
	m, _ := n.DriverInternalInfo[ResolvedImageKey].(map[string]any)
	if m == nil || m["source"] != n.recordedSourceID() {
		return nil
	}
	size, _ := m["size"].(float64)
	return &ResolvedImage{Source: n.ImageSourceID(), Manifest: Text(m["manifest"]), Layer: Text(m["layer"]), Size: int64(size)}
}

// RegistryImage returns the disk image that a request has found in the registry that image_source names.
func (n *Node) RegistryImage() (ResolvedImage, bool) {
	if found := n.ResolvedImage(); found != nil && found.Layer != "" {
		return *found, true
	}
	return ResolvedImage{}, false
}

// HadRegistryImage reports whether the instance's last deployment was of a disk image in a registry, whatever image_source names now.
func (n *Node) HadRegistryImage() bool {
	m, _ := n.DriverInternalInfo[ResolvedImageKey].(map[string]any)
	return m["layer"] != nil
}

// recordResolved replaces what an earlier deployment has found. A compressed file gets image_download_source local, so that no
// owner of the flow gives the file to an agent, which would write it to the disk as it is.
func (m SetProvision) recordResolved(n *Node) {
	if !m.Deploys() && m.Event() != "delete" {
		return
	}
	if old, ok := n.DriverInternalInfo[ResolvedImageKey].(map[string]any); ok {
		n.DriverInternalInfo = Without(n.DriverInternalInfo, ResolvedImageKey)
		if old[addedLocal] == true && n.InstanceInfo[DownloadSourceKey] == "local" {
			n.InstanceInfo = Without(n.InstanceInfo, DownloadSourceKey)
		}
	}
	found := m.Resolved
	if found == nil {
		return
	}
	record := map[string]any{"source": n.recordedSourceID()}
	if found.Source != n.ImageSourceID() { // the request will be refused
		record["source"] = Masked
	}
	if found.Layer != "" {
		record["manifest"], record["layer"], record["size"] = found.Manifest, found.Layer, float64(found.Size)
	} else if n.InstanceInfo[DownloadSourceKey] != "local" {
		record[addedLocal], n.InstanceInfo = true, With(n.InstanceInfo, DownloadSourceKey, "local")
	}
	n.DriverInternalInfo = With(n.DriverInternalInfo, ResolvedImageKey, record)
}
