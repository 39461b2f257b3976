// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"ferrite/deploy/image"
	"ferrite/deploy/imageserver/registry"
	"ferrite/node"
)

// downloadSource is image_download_source, with Ironic's order of precedence.
func (c Config) downloadSource(n *node.Node) string {
	const key = "image_download_source"
	return cmp.Or(str(n.InstanceInfo, key), str(n.DriverInfo, key), c.DownloadSource, "http")
}

// cachedImage is a node's image, and whether the conductors serve it.
func (c Config) cachedImage(n *node.Node) (image.Source, bool) {
	if img, ok := n.CheckedImage(); ok && c.Cache.CallsGlance() {
		return image.FromGlance(img.ID, img.Sum, img.Size), true
	}
	if found, ok := n.RegistryImage(); ok {
		return registryImage(n, found), true
	}
	i := n.InstanceInfo
	_, sum := checksum(i)
	s := image.Source{URL: str(i, "image_source"), Checksum: cmp.Or(sum, str(i, "image_os_hash_value")), Project: n.PlacedOwner + "\n" + n.Lessee}
	if own, ok := c.Cache.FromOrigin(s); ok { // no agent knows its scheme
		return own, true
	}
	return s, s.URL != "" && (c.downloadSource(n) == "local" || strings.HasPrefix(s.URL, "file:"))
}

// ImageInUse returns the cached image that a running deployment has yet to write.
func (c Config) ImageInUse(n *node.Node) (image.Source, bool) {
	if i := cmp.Or(n.Paused, n.Intent); i == nil || !slices.ContainsFunc(i.Steps, node.StepSpec.WritesImage) {
		return image.Source{}, false
	}
	source, cached := c.cachedImage(n)
	return source, cached || c.privateImage(n)
}

// CachesImage reports whether a deployment begins by fetching the node's image.
func (r *runner) CachesImage(n *node.Node) bool {
	_, cached := r.cfg.cachedImage(n)
	return cached || r.cfg.privateImage(n)
}

var errNoCache = errors.New("a file:// image or image_download_source local needs conductors that serve images: set boot_listen on each, or use an http URL with image_download_source http")

// validateSource checks the URL and the checksum of a node's image, without IO.
func (r *runner) validateSource(n *node.Node) error {
	if from := r.cfg.downloadSource(n); !slices.Contains([]string{"http", "local", "swift"}, from) { // swift is http for a URL, and local for Glance
		return fmt.Errorf("image_download_source is %.40q: wanted http or local", from)
	}
	source, cached := r.cfg.cachedImage(n)
	switch {
	case node.GlanceID(str(n.InstanceInfo, node.ImageSource)) != "":
		return r.cfg.validateGlanceImage(n)
	case registry.Names(str(n.InstanceInfo, node.ImageSource)):
		return r.cfg.validateRegistryImage(n)
	case !cached:
		return cmp.Or(validateRemoteSource(n.InstanceInfo), image.Formats(r.cfg.Formats).CheckDeclared(n.InstanceInfo["image_disk_format"]))
	case r.cfg.Cache == nil:
		return errNoCache
	}
	if algo, _ := checksum(n.InstanceInfo); !toldByLength(algo) {
		return fmt.Errorf("image_os_hash_algo is %.40q: wanted sha256, sha512 or md5 for an image that the conductors serve", algo)
	}
	if err := source.Validate(); err != nil {
		return fmt.Errorf("image_source: %w", err)
	}
	return nil
}

// checkCache refuses a deployment whose image the cache cannot take.
func (r *runner) checkCache(n *node.Node) error {
	if err := r.validateSource(n); err != nil {
		return err
	}
	source, _ := r.cfg.cachedImage(n)
	if err := r.cfg.Cache.Check(source); err != nil {
		return fmt.Errorf("%w; nothing was done to the machine", err)
	}
	return nil
}

func (r *runner) getImage(ctx context.Context, n *node.Node, wait time.Duration) (image.Image, error) {
	if r.cfg.Cache == nil {
		return image.Image{}, errNoCache
	}
	source, _ := r.cfg.cachedImage(n)
	return r.cfg.Cache.Get(ctx, source, wait)
}

// takeoverWait is how long write_image waits for the image on a conductor that did not run the step that fetches it.
const takeoverWait = 30 * time.Minute

// withServedImage returns the node as its agent must see it: a cached image is raw, and has another URL and checksum. Any other is examined.
func (r *runner) withServedImage(ctx context.Context, n *node.Node) (*node.Node, error) {
	if !r.cfg.servesImage(n) {
		return r.sources.examined(ctx, n, r.cfg.Formats)
	}
	img, err := r.getImage(ctx, n, takeoverWait)
	if err != nil {
		return nil, err
	}
	url, err := r.cfg.Server.ImageURL(n, img)
	if err != nil {
		return nil, err
	}
	n = n.Clone()
	n.InstanceInfo = maps.Clone(n.InstanceInfo)
	if checked, ok := n.CheckedImage(); ok && str(n.InstanceInfo, "image_type") == "" { // the new URL no longer shows it
		n.InstanceInfo["image_type"] = map[bool]string{true: "partition", false: "whole-disk"}[checked.Partition]
	}
	delete(n.InstanceInfo, "image_checksum")
	maps.Copy(n.InstanceInfo, map[string]any{"image_source": url, "image_disk_format": image.Raw, "image_os_hash_algo": "sha256", "image_os_hash_value": img.SHA256})
	return n, nil
}
