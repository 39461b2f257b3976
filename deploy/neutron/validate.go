// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory"
)

// usesVIFs reports whether a flow's ramdisk runs in the tenant's networks.
func (d *driver) usesVIFs(flow string) bool { return !d.isolates && hasTenant(flow) }

// hasTenant reports whether a flow ends with the machine in its tenant's networks.
func hasTenant(flow string) bool { return flow != "clean" && flow != "inspect" }

// checkFlow says why a flow is bound to fail, without a call. Flow "" asks for what Ironic's validate demands.
func (d *driver) checkFlow(n *node.Node, flow string, r inventory.Records) error {
	if flow == "" {
		_, err := d.ownNetwork(n, "clean")
		if err == nil && d.isolates {
			_, err = d.ownNetwork(n, "deploy")
		}
		return cmp.Or(err, d.checkNode(n, r))
	}
	if flow == "deploy" && len(attached(r)) == 0 {
		return errNoVIF(n)
	}
	_, err := d.plan(n, flow, r)
	return err
}

func errNoVIF(n *node.Node) error {
	return fmt.Errorf("the node has no VIF: attach a Neutron port with baremetal node vif attach %s PORT", n.UUID)
}

// checkNode refuses a machine that the interface cannot serve in any flow.
func (d *driver) checkNode(n *node.Node, r inventory.Records) error {
	if i := slices.IndexFunc(r.Ports, func(p *inventory.Port) bool { return p.IsSmartNIC }); i >= 0 {
		return fmt.Errorf("port %s is a Smart NIC, which is not supported: unset is_smartnic, or use network interface noop", r.Ports[i].UUID)
	}
	if d.isolates && n.DisablePowerOff && !d.cfg.AllowStaysOn {
		return errors.New("with disable_power_off, the instance would run on in the conductor's networks: unset it, or set neutron.allow_disabling_power_off")
	}
	_, err := d.cfg.confirms(n)
	return err
}

// ownNetwork returns the network of a flow, which must be set.
func (d *driver) ownNetwork(n *node.Node, flow string) (purpose, error) {
	p, err := d.cfg.purpose(n, flow)
	if err == nil && p.network == "" && flow != "inspect" {
		err = fmt.Errorf("no %s network is known: set neutron.%[2]s, or %[2]s in the node's driver_info", p.name, p.key())
	}
	return p, err
}

// plan says in which of our networks a flow's ramdisk runs, and with which cards; nil = in none. An inspection without a network or
// without a known card uses the network that the machine is in anyway, as in Ironic.
func (d *driver) plan(n *node.Node, flow string, r inventory.Records) (*stay, error) {
	if err := d.checkNode(n, r); err != nil {
		return nil, err
	}
	boot, errBoot := d.cfg.DHCP.options(n)
	if d.usesVIFs(flow) {
		if len(attached(r)) == 0 {
			return nil, errNoVIF(n)
		}
		return nil, errBoot
	}
	p, err := d.ownNetwork(n, flow)
	if err != nil {
		return nil, err
	}
	cards, errCards := d.cards(n, r.Ports)
	if flow == "inspect" && (p.network == "" || errCards != nil) {
		return nil, nil //nolint:nilerr // see above
	}
	if err := cmp.Or(errCards, errBoot); err != nil {
		return nil, err
	}
	s := &stay{purpose: p, cards: cards, boot: boot}
	s.groups = nil
	if d.isolates {
		for _, id := range p.groups {
			s.groups = append(s.groups, strings.ToLower(id))
		}
		slices.Sort(s.groups)
		s.groups = slices.Compact(s.groups)
	}
	return s, nil
}

// cards returns the ports that get a Neutron port in our networks.
func (d *driver) cards(n *node.Node, ports []*inventory.Port) ([]*inventory.Port, error) {
	_, pxe := bootsByHTTP[n.Interfaces["boot"]]
	all := d.cfg.AllPorts || !pxe && n.Interfaces["boot"] != "fake"
	cards := slices.DeleteFunc(slices.Clone(ports), func(p *inventory.Port) bool {
		return !all && !p.PXEEnabled || d.isolates && len(p.LocalLinkConnection) == 0 && portPlug(p).clientID == ""
	})
	switch {
	case len(cards) > 0:
		return cards, nil
	case d.isolates:
		return nil, errors.New("no port has both pxe_enabled and a local_link_connection: set them with baremetal port set")
	default:
		return nil, errors.New("no port has pxe_enabled: set it with baremetal port set, or create a port")
	}
}
