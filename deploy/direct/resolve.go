// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"ferrite/bmc"
	"ferrite/deploy/image"
	"ferrite/deploy/imageserver/registry"
	"ferrite/node"
)

// ResolveImage looks at an image in a registry, or at the first bytes of another. n has the interface that instance_info alone calls for.
func (r *runner) ResolveImage(ctx context.Context, n *node.Node) (*node.ResolvedImage, error) {
	source, skills := str(n.InstanceInfo, node.ImageSource), r.cfg.Drivers.Of(n, "deploy")
	writes := !skills.Netboot && skills.Install == nil
	undecided := n.Interfaces["deploy"] == "bootc" && n.ConfiguredDeploy() != "bootc"
	if !registry.Names(source) {
		if writes && r.compressed(ctx, n) {
			return &node.ResolvedImage{Source: n.ImageSourceID()}, nil
		}
		return nil, nil
	}
	if !writes && !undecided || r.cfg.Registry == nil {
		return nil, nil
	}
	ref, err := registryRef(n)
	if err != nil {
		return nil, err
	}
	disk, err := r.cfg.Registry.Resolve(ctx, ref, registry.Wanted{Arch: str(n.Properties, "cpu_arch"), Raw: r.cfg.downloadSource(n) != "local"})
	switch {
	case err == nil:
		return &node.ResolvedImage{Source: n.ImageSourceID(), Manifest: disk.Manifest, Layer: disk.Layer, Size: disk.Size}, nil
	case undecided && errors.Is(err, registry.ErrContainer):
		return nil, nil
	case undecided && errors.Is(err, registry.ErrUnreachable):
		err = fmt.Errorf("%w, so %w", err, bmc.ErrImageUnseen)
	}
	return nil, fmt.Errorf("image_source: %.300s: %w; nothing was done to the machine", node.MaskURLs(source), err)
}

// compressed reports whether the cache is to unpack a node's image. If the node has chosen the agent's way, examined refuses such an image.
func (r *runner) compressed(ctx context.Context, n *node.Node) bool {
	source, cached := r.cfg.cachedImage(n)
	switch algo, _ := checksum(n.InstanceInfo); {
	case r.cfg.Cache == nil || !isWebURL(source.URL) || !toldByLength(algo) || r.validateSource(n) != nil:
		return false
	case cached:
		return r.cfg.Cache.Compressed(source)
	case choosesDownload(n):
		return false
	}
	head, _ := r.sources.head(ctx, source.URL) // examined reports the error
	return r.cfg.Cache.Unpacks([]byte(head))
}

// registryRef is a node's image in a registry, with the pull secret of its instance or else its own.
func registryRef(n *node.Node) (registry.Ref, error) {
	const key = "image_pull_secret"
	ref := registry.Ref{URL: str(n.InstanceInfo, node.ImageSource), Secret: cmp.Or(str(n.InstanceInfo, key), str(n.DriverInfo, key))}
	for _, value := range []any{n.InstanceInfo[key], n.DriverInfo[key]} {
		if _, ok := value.(string); !ok && value != nil {
			return ref, errors.New(key + " is not a string: wanted USER:PASSWORD")
		}
	}
	return ref, nil
}

// registryImage is the layer that the request for a deployment has found.
func registryImage(n *node.Node, found node.ResolvedImage) image.Source {
	ref, _ := registryRef(n) // ResolveImage has refused a bad secret
	_, sum := checksum(n.InstanceInfo)
	return image.FromRegistry(ref, registry.Disk{Layer: found.Layer, Size: found.Size}, sum)
}

// validateRegistryImage checks, without IO, that the conductors can serve an image from a registry.
func (c Config) validateRegistryImage(n *node.Node) error {
	if _, err := registry.Repository(str(n.InstanceInfo, node.ImageSource)); err != nil {
		return fmt.Errorf("image_source: %w", err)
	}
	found, resolved := n.RegistryImage()
	switch algo, _ := checksum(n.InstanceInfo); {
	case c.Cache == nil:
		return errors.New("a disk image in a registry needs conductors that serve images: set boot_listen on each, or use an http URL")
	case !resolved:
		return errors.New("the registry has not been asked about image_source: the node has changed meanwhile; try again")
	case !toldByLength(algo):
		return fmt.Errorf("image_os_hash_algo is %.40q: wanted sha256, sha512 or md5, or no checksum for an image in a registry", algo)
	}
	if err := registryImage(n, found).Validate(); err != nil {
		return fmt.Errorf("image_source: %w", err)
	}
	return nil
}
