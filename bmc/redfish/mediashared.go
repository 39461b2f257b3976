// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// The drives of a manager with several systems serve one node at a time (G4), because a machine with two CDs may boot
// either. The nodes' records say which one, so the answer outlives a conductor.

// usesDrives reports whether a node's record says that its machine needs a virtual medium.
func usesDrives(n *node.Node) bool {
	runs := n.PowerState != node.PowerOff || n.InUse()
	if runs && n.DriverInternalInfo[node.ClaimedMediaKey] != nil {
		return true
	}

	flow := cmp.Or(n.Paused, n.Intent)
	forFlow := flow != nil && flow.Inserted || n.ProvisionState == node.Rescue
	forStandby := runs && n.Standby != nil && n.Standby.ReadyCD
	forInstance := n.InUse() && n.RunsFromRamdisk()
	needsCD := forFlow || forStandby || forInstance
	return needsCD && strings.HasSuffix(n.Interfaces["boot"], "-virtual-media")
}

// neighbours returns the other nodes of the BMC, at any of its managers.
func (c *Client) neighbours(n *node.Node) []*node.Node {
	if c.host == nil || c.host.Neighbours == nil {
		return nil
	}
	return slices.DeleteFunc(c.host.Neighbours(n), func(o *node.Node) bool { return !o.LoggedIn() })
}

func isBelow(path, parent string) bool {
	return strings.HasPrefix(strings.ToLower(path), strings.ToLower(strings.TrimSuffix(parent, "/"))+"/")
}

// unlent returns the slots that serve no other node, and the node that has the rest.
func (m *machine) unlent(slots []object) (_ []object, holder *node.Node, _ error) {
	for _, manager := range m.managerPaths() {
		atManager := func(s object) bool { return isBelow(s.Link(), manager) }
		mayBeLent := func(s object) bool { // the images that conductors make have their node in the URL
			return atManager(s) && occupied(s) && !strings.Contains(s.Text("Image"), m.node.UUID)
		}
		if !slices.ContainsFunc(slots, mayBeLent) {
			continue
		}

		users := slices.DeleteFunc(m.driver.neighbours(m.node), func(o *node.Node) bool { return !usesDrives(o) })
		user, err := m.firstAt(manager, users)
		if err != nil {
			return nil, nil, err
		}
		if user != nil {
			slots, holder = slices.DeleteFunc(slots, atManager), user
		}
	}
	return slots, holder, nil
}

// firstAt returns the first of some neighbours whose machine has a manager; nil = there is none.
func (m *machine) firstAt(path string, users []*node.Node) (*node.Node, error) {
	if len(users) == 0 {
		return nil, nil
	}
	manager, err := m.Get(path)
	if err != nil {
		return nil, err
	}

	served := manager.Links("Links", "ManagerForServers")
	for _, user := range users {
		t, _ := m.driver.target(user) // it has logged in
		links, wanted := served, t.systemID
		if served == nil { // then only the systems have the link
			system, err := m.Optional(t.systemID)
			if err != nil {
				return nil, err
			}
			links, wanted = system.Links("Links", "ManagedBy"), path
		}
		if slices.ContainsFunc(links, func(link string) bool { return resource.SamePath(link, wanted) }) {
			return user, nil
		}
	}
	return nil, nil
}

// usableSlots is slots without those of another node. It refuses the call if that node has all.
func (m *machine) usableSlots() ([]object, error) {
	slots, err := m.knownSlots()
	if err != nil {
		return nil, err
	}
	slots, holder, err := m.unlent(slots)
	if holder != nil && len(slots) == 0 {
		return nil, m.badArgument("The BMC's virtual drives serve %s. Wait for its operation, detach its media or "+
			"undeploy it, or boot this node from the network.", m.node.Mention(holder))
	}
	return slots, err
}

// checkSharedDrives refuses a flow that could not insert its CD.
func (m *machine) checkSharedDrives() error {
	slots, err := m.usableSlots()
	if err != nil {
		return err
	}
	return m.refuseForeign(slotsFor(slots, node.MediaCD))
}

// withDrives makes one change at a time to a manager's drives, so that no two nodes find them free.
func (m *machine) withDrives(change func() error) error {
	if isBelow(m.system.Link("VirtualMedia"), m.system.Link()) {
		return change()
	}

	key := m.Endpoint.String() + strings.Join(m.managerPaths(), " ")
	done := make(chan struct{})
	defer close(done)
	for {
		other, taken := m.driver.drives.LoadOrStore(key, done)
		if !taken {
			break
		}
		select {
		case <-other.(chan struct{}):
		case <-m.ctx.Done():
			return context.Cause(m.ctx)
		}
	}

	defer m.driver.drives.Delete(key)
	return change()
}
