// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"path"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// A medium in a shared drive that no node accounts for is another tool's, and any machine of the manager may be running
// from it. Only a request to detach it takes it out (G4).

// mayHaveInserted reports whether a node's record accounts for an image in a drive.
func mayHaveInserted(n *node.Node, image string) bool {
	deployISO, _ := node.AgentISO(n.DriverInfo, "deploy_iso")
	rescueISO, _ := node.AgentISO(n.DriverInfo, "rescue_iso")
	named := slices.ContainsFunc([]string{deployISO, rescueISO, resource.Text(n.InstanceInfo["boot_iso"])}, func(url string) bool {
		url, _, _ = strings.Cut(url, "?")
		return url != "" && strings.Contains(image, path.Base(url)) // BMCs rewrite URLs
	})
	hadOtherISO := n.Reinstalls || n.RunsFromRamdisk() && n.Deployed()
	mayHaveAny := hadOtherISO || n.HasAttachedMedia()
	return strings.Contains(image, n.UUID) || named || mayHaveAny
}

// foreignSlots returns those of some slots that hold such a medium. An image that is not shown as a URL proves nothing.
func (m *machine) foreignSlots(slots []object) (foreign []object, _ error) {
	for _, manager := range m.managerPaths() {
		for _, s := range slots {
			image := s.Text("Image")
			isShown := strings.Contains(image, "://") || s.Text("ConnectedVia") == "Applet"
			if !isBelow(s.Link(), manager) || !occupied(s) || !isShown {
				continue
			}

			neighbours := m.driver.neighbours(m.node)
			accounts := func(n *node.Node) bool { return mayHaveInserted(n, image) }
			if accounts(m.node) || slices.ContainsFunc(neighbours, accounts) {
				continue
			}
			sharer, err := m.firstAt(manager, neighbours)
			if err != nil {
				return nil, err
			}
			if sharer != nil {
				foreign = append(foreign, s)
			}
		}
	}
	return foreign, nil
}

// refuseForeign refuses the call if one of the slots holds such a medium.
func (m *machine) refuseForeign(slots []object) error {
	foreign, err := m.foreignSlots(slots)
	if len(foreign) == 0 {
		return err
	}
	return m.badArgument("The shared virtual drive %s holds a medium that no node has attached. If no machine needs it, "+
		"eject it on the BMC, or with DELETE /v1/nodes/%s/vmedia.", resource.Clip(foreign[0].Text("Id")), m.node.UUID)
}

// ejectable returns the slots that the node's operation may empty.
func (m *machine) ejectable(slots []object) ([]object, error) {
	slots, _, err := m.unlent(slots)
	isRequested := !m.inFlow() || slices.Contains([]string{node.VerbDetachMedia, node.VerbPassthru}, m.node.Intent.Verb)
	if err != nil || isRequested {
		return slots, err
	}
	foreign, err := m.foreignSlots(slots)
	return slices.DeleteFunc(slots, func(s object) bool {
		return slices.ContainsFunc(foreign, func(f object) bool { return f.Link() == s.Link() })
	}), err
}
