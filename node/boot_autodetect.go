// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"maps"
	"slices"
)

// Keys of driver_internal_info: the deploy interface that has chosen another for the instance, and its choice.
const (
	OriginalDeployKey = "original_deploy_interface"
	DetectedDeployKey = "detected_deploy_interface"
)

// ConfiguredDeploy is the deploy interface that the node was given, whatever that has chosen for the instance. Version 0.1.0
// may have changed the interface without removing the keys, so they count only while the choice is still in place.
func (n *Node) ConfiguredDeploy() string {
	if Text(n.DriverInternalInfo[DetectedDeployKey]) != n.Interfaces["deploy"] {
		return n.Interfaces["deploy"]
	}
	return Text(n.DriverInternalInfo[OriginalDeployKey])
}

// WithDeploy returns the node's interfaces with another deploy interface.
func (n *Node) WithDeploy(name string) map[string]string {
	in := maps.Clone(n.Interfaces)
	in["deploy"] = name
	return in
}

// Detected returns the node with the deploy interface that would install its instance: n itself, unless its own interface leaves the
// choice to instance_info. Then it is the first of autodetect_deploy_interfaces that suits the instance, or the last. A disabled one is
// chosen too, and refused: the next one might write to the disk of a machine that was to run from memory.
func (d Drivers) Detected(n *Node, p *Policy) *Node {
	configured := n.ConfiguredDeploy()
	if k := d[configured]; k == nil || !k.Detects || len(p.Autodetect) == 0 || p.Off(n, "deploy") != "" {
		return n
	}
	instance := n.InstanceInfo
	if _, disk := n.RegistryImage(); disk { // its URL looks like that of a container
		instance = Without(instance, ImageSource)
	}
	at := slices.IndexFunc(p.Autodetect, func(name string) bool {
		k := d[name]
		return k != nil && k.Suits != nil && k.Suits(instance)
	})
	if at < 0 {
		at = len(p.Autodetect) - 1
	}
	n = n.Clone()
	n.Interfaces = n.WithDeploy(p.Autodetect[at])
	n.DriverInternalInfo = With(With(n.DriverInternalInfo, OriginalDeployKey, configured), DetectedDeployKey, p.Autodetect[at])
	return n
}

// Undetectable says why the interface that Detected has chosen cannot be used; "" = it can, or none was chosen.
func (p *Policy) Undetectable(detected *Node) string {
	name := detected.Interfaces["deploy"]
	if name == detected.ConfiguredDeploy() || p.Off(detected, "deploy") == "" {
		return ""
	}
	return "instance_info calls for deploy interface \"" + name + "\", which is not enabled: add it to enabled_deploy_interfaces."
}
