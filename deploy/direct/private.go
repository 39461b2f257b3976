// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"fmt"
	"maps"

	"ferrite/deploy/configdrive"
	"ferrite/deploy/image"
	"ferrite/internal/text/redact"
	"ferrite/node"
)

// This file keeps the logins and signatures of URLs from machines and their BMCs: the conductors serve such files where they can.

func isPrivate(cache *image.Cache, source string) bool {
	return isHTTP(source) && cache.Private(source)
}

// choosesDownload reports whether a node says how its agent gets the image: by an image_download_source or a proxy.
func choosesDownload(n *node.Node) bool {
	const key = "image_download_source"
	return cmp.Or(str(n.InstanceInfo, key), str(n.DriverInfo, key), str(n.DriverInfo, "image_http_proxy"), str(n.DriverInfo, "image_https_proxy")) != ""
}

// privateImage reports whether the conductors offer to serve an image that the agent would download itself.
func (c Config) privateImage(n *node.Node) bool {
	source, cached := c.cachedImage(n)
	algo, _ := checksum(n.InstanceInfo)
	return !cached && c.Cache != nil && !choosesDownload(n) && isPrivate(c.Cache, source.URL) && toldByLength(algo)
}

// servesImage reports whether the agent gets its image from the cache. It asks the source of a private image: one that only the machines
// reach, or that the cache cannot take, is left to the agent.
func (c Config) servesImage(n *node.Node) bool {
	source, cached := c.cachedImage(n)
	return cached || c.privateImage(n) && c.Cache.Check(source) == nil
}

// maxFetchedDrive bounds the download of a config drive, which each deployment holds in memory.
const maxFetchedDrive = 4 << 20

// withFetchedDrive returns the node with the content of a private config drive in place of its URL. A drive that the conductor cannot
// read, or that is large or of an unknown form, is left to the agent.
func (s *sources) withFetchedDrive(ctx context.Context, n *node.Node) *node.Node {
	source := str(n.InstanceInfo, "configdrive")
	if !isPrivate(s.local, source) {
		return n
	}
	drive, _ := shared(ctx, &s.reads, "drive "+source, func(ctx context.Context) (string, error) {
		if file, _ := s.readStart(ctx, source, maxFetchedDrive); len(file) < maxFetchedDrive {
			return configdrive.Downloaded(file), nil
		}
		return "", nil
	})
	if drive == "" {
		return n
	}
	told := *n
	told.InstanceInfo = node.With(n.InstanceInfo, "configdrive", drive)
	return &told
}

// checkPrivate refuses a kernel, a ramdisk or a live ISO that the machine would wait for in vain: it is not sent to such a URL.
func (s *sources) checkPrivate(f node.File) error {
	key, source := f.Key, f.Value
	boots := f.Reader == node.ByMachine && f.Use != node.UseImage
	if s.local == nil || !boots || !isPrivate(s.local, source) {
		return nil
	}
	if err := s.local.Reachable(source); err != nil {
		return fmt.Errorf("%s: %w; the conductor must read a file whose URL has a login or a signature, and nothing was done to the machine", key, err)
	}
	return nil
}

// instanceInfo is the instance_info that an agent gets. Only a site's own installer reads these URLs there: write_image gets its own.
func (c Config) instanceInfo(n *node.Node) map[string]any {
	info := maps.Clone(object(node.Mask(n.InstanceInfo)))
	if c.Drivers.Of(n, "deploy").Install != nil {
		return info
	}
	for _, key := range []string{"image_source", "image_checksum", "image_os_hash_value", "kernel", "ramdisk", "boot_iso"} {
		if source, ok := info[key].(string); ok {
			info[key] = redact.URLSecrets(source)
		}
	}
	return info
}
