// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"

	"ferrite/node"
	"ferrite/node/rootdevice"
)

// openStackImage matches a URL of Glance or Swift, and the bare UUID of a Glance image.
var openStackImage = regexp.MustCompile(`(?i)^(glance:|swift:|[0-9a-f-]{36}$)`)

// checkFile refuses a value that names no file which a conductor could fetch. An empty one is for the caller to judge.
func checkFile(field, source string) error {
	u, err := url.Parse(source)
	switch {
	case source == "":
		return nil
	case openStackImage.MatchString(source):
		return fmt.Errorf("%s %.200q is in Glance or Swift, which these conductors do not call: wanted an http, https or file URL, or a UUID with [glance] and boot_listen set", field, node.MaskURLs(source))
	case err == nil && ((u.Scheme == "http" || u.Scheme == "https") && u.Host != "" || u.Scheme == "file" && u.Host == "" && filepath.IsAbs(u.Path)):
		return nil
	}
	return fmt.Errorf("%s %.200q names no file: wanted a URL that begins with http://, https:// or file:///", field, node.MaskURLs(source))
}

// shareAddress matches what only a BMC can read: a URL of another scheme, //host/share and host:/export.
var shareAddress = regexp.MustCompile(`^([^/\s]+:/|//|\\\\)`)

// checkISO is checkFile for a ready-made ISO image.
func checkISO(field, source string) error {
	if isRemote(source) && !isHTTP(source) && !openStackImage.MatchString(source) && shareAddress.MatchString(source) {
		return nil
	}
	return checkFile(field, source)
}

// checkFiles refuses the kernel, ramdisk or ISO image of a boot by their form, without IO. prefix is that of their fields' names.
// Where the site serves what machines boot, the values mean nothing to the conductors.
func (c Config) checkFiles(n *node.Node, prefix, iso, kernel, ramdisk string) error {
	switch {
	case iso != "":
		return checkISO(prefix+"iso", c.unlessInGlance(iso))
	case c.Server == nil || c.Drivers.Of(n, "boot").Pretends:
		return nil
	case c.bootsMedia(n):
		if err := checkFile("bootloader", c.unlessInGlance(str(n.DriverInfo, "bootloader"))); err != nil {
			return err
		}
	}
	return cmp.Or(checkFile(prefix+"kernel", c.unlessInGlance(kernel)), checkFile(prefix+"ramdisk", c.unlessInGlance(ramdisk)))
}

// checkAgentBoot says why the agent of an interface kind could not be booted from the files that the node names, without IO.
func (c Config) checkAgentBoot(n *node.Node, kind string) error {
	rescue := kind == "rescue"
	if _, err := n.FastTrack(); err != nil && !rescue {
		return err
	}
	iso := c.agentISO(n, rescue)
	kernel, ramdisk := c.AgentFiles(n, rescue)
	return cmp.Or(c.checkChoice(n, rescue), c.checkFiles(n, c.agentPrefix(n, rescue), iso, kernel, ramdisk), c.checkParams(n, kind))
}

// ValidateBoot says why the agent that ValidateRamdisk has found could not be booted. The two are apart because a node without any
// ramdisk may go through cleaning untouched, and one with a wrong ramdisk must not.
func (r *runner) ValidateBoot(n *node.Node) error {
	return cmp.Or(r.cfg.checkAgentBoot(n, "deploy"), r.cfg.Drivers.CheckBootMode(n))
}

// ValidateFiles is the part of ValidateBoot that judges the form of the agent's kernel, ramdisk or ISO image.
func (r *runner) ValidateFiles(n *node.Node) error {
	kernel, ramdisk := r.cfg.AgentFiles(n, false)
	return cmp.Or(r.cfg.checkChoice(n, false), r.cfg.checkFiles(n, "deploy_", r.cfg.agentISO(n, false), kernel, ramdisk))
}

// validateInstall checks what every installation by the agent reads, whatever it writes to the disk.
func (r *runner) validateInstall(n *node.Node) error {
	return cmp.Or(r.ValidateBoot(n), rootdevice.Check(n.Properties, n.InstanceInfo))
}

// checkImageType refuses a type that would pass for a whole disk. Older versions of Ironic wrote whole-disk-image into their nodes.
func checkImageType(n *node.Node) error {
	switch v := n.InstanceInfo["image_type"]; v {
	case nil, "", "partition", "whole-disk", "whole-disk-image":
		return nil
	default:
		return fmt.Errorf("instance_info.image_type is %.40q: wanted whole-disk or partition", fmt.Sprint(v))
	}
}

// diskLabel is the kind of partition table that the node asks for; "" = the agent chooses by the boot mode.
func diskLabel(n *node.Node) (string, error) {
	label, field := node.Capability(n.InstanceInfo, "disk_label"), "instance_info"
	if label == "" {
		label, field = node.Capability(n.Properties, "disk_label"), "properties"
	}
	if label != "" && label != "gpt" && label != "msdos" {
		return "", fmt.Errorf("disk_label in %s.capabilities is %.40q: wanted gpt or msdos", field, label)
	}
	return label, nil
}
