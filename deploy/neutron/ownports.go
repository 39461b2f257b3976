// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"ferrite/internal/openstack"
	"ferrite/node/inventory"
)

// ownDevice is the device_owner of the ports that a conductor makes, as in Ironic.
const ownDevice = "baremetal:none"

// stay is a ramdisk's time in one of the conductor's own networks, with a Neutron port for each of some cards.
type stay struct {
	purpose
	found   *network
	subnets []*subnet
	cards   []*inventory.Port
	boot    []option
}

// ownName is the name of the ports that are made for the node.
func (j *job) ownName() string { return "ferrite-" + j.node.UUID }

// owns reports whether a conductor, ours or Ironic's, has made a port for this node. Only an administrator can set its host.
func (j *job) owns(p *port) bool {
	if p.DeviceOwner != ownDevice || j.isVIF(p.ID) {
		return false
	}
	marked := p.Name == j.ownName() || p.DeviceID == j.node.UUID || p.DeviceID != "" && p.DeviceID == j.node.InstanceUUID
	return marked && p.Host == j.node.UUID || j.noted[p.ID] != nil && !p.boundElsewhere(j.node.UUID)
}

// note is the place in a port's internal_info that names one of our Neutron ports.
type note struct{ port, key string }

// notes returns the places that name our Neutron ports, by their IDs.
func (c *Config) notes(ports []*inventory.Port) map[string][]note {
	all := map[string][]note{}
	for _, use := range c.purposes() {
		for _, p := range ports {
			if id, _ := p.InternalInfo[use.vifKey()].(string); id != "" {
				all[id] = append(all[id], note{p.UUID, use.vifKey()})
			}
		}
	}
	return all
}

// record names a Neutron port in one place only.
func (j *job) record(id string, at note) {
	j.forget(id)
	j.noted[id] = []note{at}
	j.edits.SetInternal(at.port, at.key, id)
}

func (j *job) forget(id string) {
	for _, at := range j.noted[id] {
		if now, edited := j.edits.Internal[at.port][at.key]; !edited || now == id {
			j.edits.SetInternal(at.port, at.key, nil)
		}
	}
	delete(j.noted, id)
}

// fits reports whether one of our ports is the one that a stay needs for a card.
func (j *job) fits(p *port, s *stay, card *inventory.Port) bool {
	to := portPlug(card)
	sameGroups := len(s.groups) == 0 || len(p.Groups) == len(s.groups) && !slices.ContainsFunc(p.Groups, func(id string) bool { return !slices.Contains(s.groups, id) })
	addressed := card.PXEEnabled == (len(p.FixedIPs) > 0) || len(s.subnets) == 0
	return p.NetworkID == s.found.ID && p.Host == j.node.UUID && p.hasAddress(to) && p.wiredAs(to) && sameGroups && addressed
}

// enter gives each card of a stay its port, and returns their IDs. has holds those that exist, by MAC address. A card that Neutron
// refuses is left out, as long as another one can boot.
func (j *job) enter(ctx context.Context, s *stay, has map[string]*port) (ids []string, err error) {
	var refusal error
	skips := func(err error) bool {
		if errors.Is(err, errNotBound) || openstack.Status(err) != 0 && !openstack.Temporary(err) {
			refusal = cmp.Or(refusal, err)
			return true
		}
		return false
	}
	made := map[*inventory.Port]*port{}
	for _, card := range s.cards {
		p := has[card.Address]
		if p == nil {
			if p, err = j.add(ctx, s, card); skips(err) {
				continue
			} else if err != nil {
				return nil, err
			}
		}
		made[card] = p
		j.record(p.ID, note{card.UUID, s.vifKey()})
	}
	boots, began := false, time.Now()
	for _, card := range s.cards {
		p := made[card]
		if p == nil {
			continue
		}
		if err = j.complete(ctx, s, card, p, began); skips(err) {
			err = j.remove(ctx, p)
		} else if err == nil {
			ids, boots = append(ids, p.ID), boots || card.PXEEnabled
		}
		if err != nil {
			return nil, err
		}
	}
	if !boots && refusal != nil {
		return nil, refusal
	}
	return ids, nil
}

// add makes a card's port in one request, so that no crash leaves a port that is not bound to the node. A network has each MAC address
// once, so a repeated or late request cannot make a second one.
func (j *job) add(ctx context.Context, s *stay, card *inventory.Port) (*port, error) {
	body, err := j.newPort(ctx, s, card)
	if err != nil {
		return nil, err
	}
	const mostTries = 3
	for try := 1; ; try++ {
		p, taken := j.write(ctx, http.MethodPost, nil, body)
		if !refused(taken, "MacAddressInUse") || try == mostTries {
			return p, taken
		}
		holders, err := list[port](ctx, j.client, "ports", url.Values{"network_id": {s.found.ID}, keyMAC: {card.Address}})
		if err != nil {
			return nil, err
		}
		for _, p := range holders {
			switch {
			case p.NetworkID != s.found.ID || !strings.EqualFold(p.MAC, card.Address):
			case j.owns(p) && j.fits(p, s, card):
				return p, nil
			case j.owns(p):
				err = j.remove(ctx, p)
			case j.isVIF(p.ID) && !p.boundElsewhere(j.node.UUID): // the tenant's network is the same; binding sets the address again
				err = j.release(ctx, plug{vif: p.ID, address: card.Address})
			default:
				return nil, fmt.Errorf("%w (port %s has it, and was not made for this node: delete that port, or change its address)", taken, p.ID)
			}
			if err != nil {
				return nil, err
			}
		}
	}
}

func (j *job) newPort(ctx context.Context, s *stay, card *inventory.Port) (attrs, error) {
	to := portPlug(card)
	body := j.binding(to, true)
	body["name"], body["network_id"], body["admin_state_up"] = j.ownName(), s.found.ID, true
	body["device_owner"], body["device_id"] = ownDevice, cmp.Or(j.node.InstanceUUID, j.node.UUID)
	if len(s.groups) > 0 {
		body["security_groups"] = s.groups
	}
	var versions []int
	if !card.PXEEnabled {
		body["fixed_ips"] = []fixedIP{}
	} else {
		for _, sub := range s.subnets {
			versions = append(versions, sub.Version)
		}
	}
	if options := append(ofVersions(s.boot, versions), new(port).optionChanges(nil, to.clientID)...); len(options) > 0 {
		body[keyOptions] = options
	}
	t, err := j.service.Session(ctx)
	if t.ProjectID == "" && s.found.Project != "" { // Neutron cannot take the port's project from the token
		body["project_id"] = s.found.Project
	}
	return body, err
}

// complete waits for the binding of a card's port, and adds what depends on the addresses that it has got.
func (j *job) complete(ctx context.Context, s *stay, card *inventory.Port, p *port, began time.Time) error {
	missing := func(p *port) (attrs, error) {
		difference := attrs{}
		if options := p.optionChanges(s.boot, portPlug(card).clientID); len(options) > 0 {
			difference[keyOptions] = options
		}
		if ips := j.moreAddresses(s, p); len(ips) > len(p.FixedIPs) {
			difference["fixed_ips"] = ips
		}
		return difference, nil
	}
	if difference, _ := missing(p); len(difference) > 0 {
		var err error
		if p, err = j.update(ctx, p.ID, missing); err != nil {
			return err
		}
	}
	return j.confirm(ctx, p, began)
}

// moreAddresses returns the addresses that a port should have. Firmware, iPXE and the ramdisk each take one from a stateful DHCPv6 server.
func (j *job) moreAddresses(s *stay, p *port) []fixedIP {
	ips := slices.Clone(p.FixedIPs)
	for _, sub := range s.subnets {
		has := 0
		for _, ip := range p.FixedIPs {
			if ip.SubnetID == sub.ID {
				has++
			}
		}
		for ; sub.V6Mode == "dhcpv6-stateful" && has > 0 && has < j.cfg.V6Addresses; has++ {
			ips = append(ips, fixedIP{SubnetID: sub.ID})
		}
	}
	return ips
}
