// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"errors"
	"fmt"

	"ferrite/node"
)

// isoSource is ramdisk_image_download_source. As in Ironic, a node chooses it only for its instance, and not for the agent.
func (c Config) isoSource(n *node.Node, iso string) string {
	if iso != c.instanceISO(n) {
		return c.ISOSource
	}
	return cmp.Or(str(n.InstanceInfo, "ramdisk_image_download_source"), c.ISOSource)
}

// servesISO reports whether the conductors serve a ready-made ISO image in place of its source.
func (c Config) servesISO(n *node.Node, iso string) (bool, error) {
	private := isPrivate(c.Cache, iso)
	local := c.Cache != nil && isHTTP(iso) && c.isoSource(n, iso) == "local"
	putBack := iso == n.Displaced()[node.MediaCD] // it outlasts the flow, and so the conductor's URL
	if putBack || !private && !local {
		return !isRemote(iso), nil
	}

	err := errors.New("boot_listen is not set")
	if c.Cache != nil {
		err = c.Cache.Reachable(iso)
	}

	switch {
	case err == nil:
		return true, nil
	case private && c.Drivers.Of(n, "boot").MediaDevice == HTTPBootSkills.MediaDevice:
		return false, fmt.Errorf("the URL of the ISO image has a login or a signature, which no machine is given, and the conductor cannot serve it: %w", err)
	case local && c.ISOSource == "local": // a node's key alone refuses nothing, because earlier releases ignored it
		return false, fmt.Errorf("the conductor cannot read the ISO image %w; correct the URL, "+
			"or set deploy.ramdisk_image_download_source to http if only BMCs reach it", err)
	default:
		return false, nil // the BMC may reach what the conductor does not
	}
}
