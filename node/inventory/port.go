// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"ferrite/internal/text/prose"
	"ferrite/node"
)

// Port is a network port of a node (spec api-endpoints.md, Ports). The node's owner writes it (S2).
type Port struct {
	UUID                string
	NodeUUID            string         `patch:"node_uuid,node_ident"`
	Address             string         `patch:"address"` // MAC, lower case with colons; unique
	Name                string         `patch:"name"`    // unique, "" = none
	Description         string         `patch:"description"`
	Vendor              string         `patch:"vendor"`
	Category            string         `patch:"category"`
	PhysicalNetwork     string         `patch:"physical_network"`
	PortgroupUUID       string         `patch:"portgroup_uuid"`
	Extra               map[string]any `patch:"extra"`
	InternalInfo        map[string]any `patch:"internal_info"` // written only by the conductor
	LocalLinkConnection map[string]any `patch:"local_link_connection"`
	PXEEnabled          bool           `patch:"pxe_enabled"` // true by default
	IsSmartNIC          bool           `patch:"is_smartnic"`
	DynamicPortgroup    bool           `patch:"available_for_dynamic_portgroup"` // true by default
	CreatedAt           time.Time
	UpdatedAt           time.Time

	Rev     node.Rev // filled by the store
	Created node.Rev // filled by the store
}

// Defaults returns a port with the default values that POST starts from.
func Defaults() *Port { return &Port{PXEEnabled: true, DynamicPortgroup: true} }

// PortRules are the rules for ports. What may change depends on the port's node (spec api-endpoints.md, Ports; conductor-rpc.md,
// update_port); maintenance lifts every restriction but the lock.
var PortRules = resource(Resource[Port]{
	Object: "port", Title: "Port",
	Head: func(x *Port) Head { return Head{&x.UUID, &x.CreatedAt, &x.UpdatedAt, &x.Rev, &x.Created} },
	Unique: func(x *Port) []string {
		u := []string{"mac/" + x.Address}
		if x.Name != "" {
			u = append(u, "portname/"+x.Name)
		}
		return u
	},
	Taken: map[string]string{"mac": "A port with MAC address %s already exists.", "portname": "A port with name %s already exists."},
	Settle: func(at Around, x *Port) error {
		mac, err := NormalizeMAC(x.Address)
		if err != nil {
			return no(node.Invalid, "%s", err)
		}
		if x.Address = mac; x.Rev == 0 { // a new one
			x.NodeUUID = at.Node.UUID
		}
		return nil
	},
	Allow: func(at Around, old, next *Port) error {
		if old == nil { // it takes no lock (spec api-rules.md section 8): no running operation depends on it
			return cmp.Or(mayJoin(at, next), inGroupsNetwork(at, next))
		}
		if err := locked(at.Node); err != nil {
			return err
		}
		if next != nil {
			if err := mayJoin(at, next); err != nil {
				return err
			}
		}
		// Earlier releases let the two differ, and such a port's other fields can still be changed.
		if next != nil && (next.PortgroupUUID != old.PortgroupUUID || next.PhysicalNetwork != old.PhysicalNetwork) {
			if err := inGroupsNetwork(at, next); err != nil {
				return err
			}
		}
		leaves := next == nil || next.NodeUUID != old.NodeUUID || !sameObject(old.LocalLinkConnection, next.LocalLinkConnection)
		if why := at.Node.SwitchBusy(); why != "" && leaves {
			return no(node.Conflict, "%s", why)
		}
		if at.Node.Maintenance {
			return nil
		}
		if next == nil {
			return deletable(at.Node, old)
		}
		return changeable(at.Node, old, next)
	},
})

var mac = regexp.MustCompile(`^[0-9a-f]{2}(:[0-9a-f]{2}){5}$`)

// NormalizeMAC gives a MAC address as it is stored: lower case. Anything but six pairs with colons is an error.
func NormalizeMAC(address string) (string, error) {
	a := strings.ToLower(address)
	if !mac.MatchString(a) {
		return "", fmt.Errorf("Expected a MAC address but received %q: wanted six pairs of hexadecimal digits with colons, like 52:54:00:cf:2d:31", address) // a text for clients, as Ironic words it
	}
	return a, nil
}

// together refuses a port in a group whose other ports are in another physical network.
func together(at Around, p *Port) error {
	for _, other := range at.Ports {
		if other.PortgroupUUID == p.PortgroupUUID && other.UUID != p.UUID && other.PhysicalNetwork != p.PhysicalNetwork {
			return no(node.Conflict, "Port %s with physical network %q cannot be in port group %s, whose ports are in physical network %q.",
				p.UUID, p.PhysicalNetwork, p.PortgroupUUID, other.PhysicalNetwork)
		}
	}
	return nil
}

// inGroupsNetwork refuses the only port of a group that names another physical network. Further ports must agree with that one.
func inGroupsNetwork(at Around, p *Port) error {
	if p.PhysicalNetwork == "" { // the group's network then applies
		return nil
	}

	hasOthers := slices.ContainsFunc(at.Ports, func(other *Port) bool { return other.PortgroupUUID == p.PortgroupUUID && other.UUID != p.UUID })
	for _, g := range at.Groups {
		differs := g.PhysicalNetwork != "" && g.PhysicalNetwork != p.PhysicalNetwork
		if g.UUID == p.PortgroupUUID && differs && !hasOthers {
			return no(node.Conflict, "Port %s with physical network %q cannot be in port group %s, which is in physical network %q. Change one of the two.",
				p.UUID, p.PhysicalNetwork, g.UUID, g.PhysicalNetwork)
		}
	}
	return nil
}

// locked refuses while an operation on the node is under way (S8).
func locked(n *node.Node) error {
	i := n.Intent
	if i == nil {
		return nil
	}
	return no(node.Locked, "Node %s is locked by host %s, please retry after the current operation is completed. That is %q (phase %q), which was started at %s.",
		n.UUID, i.Owner.Name, i.Verb, i.Phase, i.Since.UTC().Format(time.RFC3339))
}

func deletable(n *node.Node, p *Port) error {
	if vif := attachedVIF(p.InternalInfo); vif != "" {
		return no(node.Conflict, "Cannot delete port %s of node %s: VIF %s is attached to it. Detach it or set maintenance first.", p.UUID, n.UUID, vif)
	}
	if use, vif := p.ownVIF(); vif != "" {
		return no(node.Conflict, "Cannot delete port %s of node %s: it is in the %s network as VIF %s. End that work or set maintenance first.", p.UUID, n.UUID, use, vif)
	}
	return nil
}

// ownVIF returns a Neutron port that a conductor has made for the port, and the use of its network; "" = it has none.
func (p *Port) ownVIF() (use, id string) {
	for _, use := range []string{"provisioning", "cleaning", "rescuing", "inspection", "servicing"} {
		if id, _ := p.InternalInfo[use+"_vif_port_id"].(string); id != "" {
			return use, id
		}
	}
	return "", ""
}

// InOwnNetwork reports whether a conductor has made a Neutron port for the port.
func (p *Port) InOwnNetwork() bool {
	_, id := p.ownVIF()
	return id != ""
}

// wiring are the states in which a port's connectivity may change without maintenance.
var wiring = []node.State{node.Enroll, node.Inspecting, node.InspectWait, node.Manageable}

func changeable(n *node.Node, old, p *Port) error {
	if old.Address != p.Address {
		if n.ProvisionState == node.Active || n.InstanceUUID != "" {
			return no(node.Conflict, "Cannot update address of port %s: node %s is in state %q with instance %q; wanted a node without instance, or maintenance.",
				old.UUID, n.UUID, n.ProvisionState, n.InstanceUUID)
		}
		if vif := attachedVIF(old.InternalInfo); vif != "" {
			return no(node.Conflict, "Cannot update address of port %s of node %s: VIF %s is attached to it. Detach it or set maintenance first.", old.UUID, n.UUID, vif)
		}
	}
	var moved []string
	for field, same := range map[string]bool{
		"node_uuid":             old.NodeUUID == p.NodeUUID,
		"portgroup_uuid":        old.PortgroupUUID == p.PortgroupUUID,
		"pxe_enabled":           old.PXEEnabled == p.PXEEnabled,
		"local_link_connection": sameObject(old.LocalLinkConnection, p.LocalLinkConnection),
		"physical_network":      old.PhysicalNetwork == p.PhysicalNetwork,
	} {
		if !same {
			moved = append(moved, field)
		}
	}
	slices.Sort(moved)
	if len(moved) > 0 && !slices.Contains(wiring, n.ProvisionState) {
		return no(node.Conflict, "Port %s can not have %q changed while node %s is in state %q: wanted one of %s, or maintenance.", old.UUID, moved, n.UUID, n.ProvisionState, prose.OneOf(wiring))
	}
	return nil
}

// sameObject compares two JSON objects; a missing one is an empty one.
func sameObject(a, b map[string]any) bool {
	return len(a) == 0 && len(b) == 0 || reflect.DeepEqual(a, b)
}
