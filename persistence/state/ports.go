// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"strings"
	"time"
	"unique"

	"ferrite/node/inventory"
	"ferrite/persistence"
)

// packedPort is a port as the index keeps it, in a quarter of the memory. Its UUID and its revisions are in the record's header.
// Each reader gets a port of its own, so ports are compared by their UUIDs and never by their pointers.
type packedPort struct {
	node, address        string
	settings             unique.Handle[portSettings]
	createdAt, updatedAt time.Time
	extra, internalInfo  map[string]any
	link                 packedLink
}

// portSettings are the fields that many ports have in common.
type portSettings struct {
	name, description, vendor, category, network, group string
	pxe, smartNIC, dynamicGroup                         bool
}

// packPort packs a port that holds some unique keys.
func packPort(p *inventory.Port, uniq []string) *packedPort {
	packed := &packedPort{
		node: p.NodeUUID, address: p.Address,
		settings: unique.Make(portSettings{
			name: p.Name, description: p.Description, vendor: p.Vendor, category: p.Category,
			network: p.PhysicalNetwork, group: p.PortgroupUUID,
			pxe: p.PXEEnabled, smartNIC: p.IsSmartNIC, dynamicGroup: p.DynamicPortgroup,
		}),
		createdAt: p.CreatedAt, updatedAt: p.UpdatedAt,
		extra: p.Extra, internalInfo: p.InternalInfo,
		link: packLink(p.LocalLinkConnection),
	}

	for _, key := range uniq {
		if strings.HasSuffix(key, p.Address) {
			packed.address = key[len(key)-len(p.Address):] // shares the string's memory
		}
	}
	return packed
}

// copyTo sets all fields of a port but its link, which would need an allocation.
func (p *packedPort) copyTo(port *inventory.Port, header *Stored) {
	port.UUID = header.Key.ID
	port.Rev, port.Created = header.Rev, header.Created
	port.NodeUUID = p.node
	port.Address = p.address
	port.CreatedAt, port.UpdatedAt = p.createdAt, p.updatedAt
	port.Extra, port.InternalInfo = p.extra, p.internalInfo

	s := p.settings.Value()
	port.Name, port.Description = s.name, s.description
	port.Vendor, port.Category = s.vendor, s.category
	port.PhysicalNetwork, port.PortgroupUUID = s.network, s.group
	port.PXEEnabled, port.IsSmartNIC, port.DynamicPortgroup = s.pxe, s.smartNIC, s.dynamicGroup
}

func (p *packedPort) unpack(header *Stored) *inventory.Port {
	port := &inventory.Port{LocalLinkConnection: p.link.unpack()}
	p.copyTo(port, header)
	return port
}

var usualLinkKeys = [...]string{"switch_id", "switch_info", "port_id"}

// packedLink is a local_link_connection. The smallest map with a member takes more memory than all the rest of a port.
type packedLink struct {
	usual [len(usualLinkKeys)]any // nil = it lacks that key
	whole map[string]any          // instead, if it is empty or has other members
}

func packLink(link map[string]any) packedLink {
	var packed packedLink
	found := 0
	for i, key := range usualLinkKeys {
		packed.usual[i] = link[key]
		if packed.usual[i] != nil {
			found++
		}
	}

	if found == 0 || found < len(link) {
		return packedLink{whole: link}
	}
	return packed
}

func (l *packedLink) unpack() map[string]any {
	var link map[string]any
	for i, value := range l.usual {
		if value == nil {
			continue
		}
		if link == nil {
			link = map[string]any{}
		}
		link[usualLinkKeys[i]] = value
	}

	if link == nil {
		return l.whole
	}
	return link
}

// FindPorts implements PortSearcher.
func (r *Replica) FindPorts(q persistence.PortSearch, fn func(*inventory.Port) bool) {
	marker := persistence.Record{Key: persistence.Key{Kind: persistence.KindPort}}
	if q.After != nil {
		marker.ID, marker.Created = q.After.UUID, q.After.Created
	}

	var candidate inventory.Port
	visit := func(c *Stored) bool {
		packed := c.Value.(*packedPort)
		packed.copyTo(&candidate, c)
		if !q.Wanted(&candidate) {
			return true
		}

		found := candidate
		if !q.WithoutLinks {
			found.LocalLinkConnection = packed.link.unpack()
		}
		return fn(&found)
	}

	if q.NewestFirst && q.After == nil {
		r.treeByAge(persistence.KindPort).Descend(visit)
		return
	}
	r.walk(persistence.KindPort, marker, visit)
}

// PortAddresses implements PortSearcher.
func (r *Replica) PortAddresses(node string) []string {
	ports := r.belongingTo(persistence.KindPort, node)
	if len(ports) == 0 {
		return nil
	}

	addresses := make([]string, len(ports))
	for i, c := range ports {
		addresses[i] = c.Value.(*packedPort).address
	}
	return addresses
}
