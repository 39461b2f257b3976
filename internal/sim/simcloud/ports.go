// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
)

// Port is a port in Neutron, with the names of its JSON.
type Port struct {
	ID             string         `json:"id"`
	Name           string         `json:"name"`
	Description    string         `json:"description"`
	Project        string         `json:"project_id"`
	NetworkID      string         `json:"network_id"`
	MAC            string         `json:"mac_address"`
	Up             bool           `json:"admin_state_up"`
	Status         string         `json:"status"` // DOWN or ACTIVE
	DeviceID       string         `json:"device_id"`
	DeviceOwner    string         `json:"device_owner"`
	FixedIPs       []FixedIP      `json:"fixed_ips"`
	Allocation     string         `json:"ip_allocation,omitempty"` // a test may set "deferred"; the port gets no address later
	SecurityGroups []string       `json:"security_groups"`
	PortSecurity   bool           `json:"port_security_enabled"`
	Options        []DHCPOption   `json:"extra_dhcp_opts"`
	VNICType       string         `json:"binding:vnic_type"`
	Host           string         `json:"binding:host_id"`
	Profile        map[string]any `json:"binding:profile"`
	VIFType        string         `json:"binding:vif_type"` // unbound, binding_failed, or other when it is bound
	Revision       int            `json:"revision_number"`

	binding int // counts the bindings, so that the timer of an old one does nothing
}

// FixedIP is an address of a port.
type FixedIP struct {
	SubnetID string `json:"subnet_id"`
	Address  string `json:"ip_address"`
}

// DHCPOption is an element of extra_dhcp_opts.
type DHCPOption struct {
	Name      string `json:"opt_name"`
	Value     string `json:"opt_value"`
	IPVersion int    `json:"ip_version"`
}

// The values of Port.VIFType.
const (
	unbound       = "unbound"
	bindingFailed = "binding_failed"
	bound         = "other"
)

// Bound reports whether the port's binding has succeeded. Its Status may still be DOWN.
func (p Port) Bound() bool { return p.VIFType == bound }

// Links returns the switch ports in the port's profile, each as "switch_id/port_id".
func (p Port) Links() (links []string) {
	list, _ := p.Profile["local_link_information"].([]any)
	for _, entry := range list {
		if link, ok := entry.(object); ok && len(link) > 0 {
			links = append(links, fmt.Sprint(link["switch_id"], "/", link["port_id"]))
		}
	}
	return links
}

// convert copies a value by way of its JSON.
func convert[T any](from any) (to T) {
	text, err := json.Marshal(from)
	if err == nil {
		err = json.Unmarshal(text, &to)
	}
	if err != nil {
		panic("simcloud: a port is not valid JSON: " + err.Error())
	}
	return to
}

// AddPort adds a port as Nova does, by default for the project "demo", and returns it. It needs only NetworkID.
// With Host it is bound and ACTIVE, unless VIFType and Status say otherwise. It is not in the log of calls.
func (c *Cloud) AddPort(p Port) Port {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := &c.neutron
	network, ok := n.networks[p.NetworkID]
	if !ok {
		panic("simcloud: there is no network " + p.NetworkID)
	}
	p = convert[Port](p)
	p.Project, p.Up, p.PortSecurity = cmp.Or(p.Project, "demo"), true, !network.NoPortSecurity
	if p.Host != "" {
		p.VNICType, p.VIFType, p.Status = cmp.Or(p.VNICType, "baremetal"), cmp.Or(p.VIFType, bound), cmp.Or(p.Status, "ACTIVE")
	}
	n.complete(&p, network)
	n.ports[p.ID] = &p
	c.fabric.preset(ifBound(&p))
	return convert[Port](p)
}

// Port returns a port, if it exists.
func (c *Cloud) Port(id string) (p Port, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if found := c.neutron.ports[id]; found != nil {
		return convert[Port](found), true
	}
	return Port{}, false
}

// Ports returns the ports for which all conditions hold, ordered by ID. The conditions must not use the cloud.
func (c *Cloud) Ports(conditions ...func(Port) bool) (ports []Port) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, p := range c.neutron.ports {
		if !slices.ContainsFunc(conditions, func(holds func(Port) bool) bool { return !holds(*p) }) {
			ports = append(ports, convert[Port](p))
		}
	}
	slices.SortFunc(ports, func(a, b Port) int { return cmp.Compare(a.ID, b.ID) })
	return ports
}

// ChangePort changes only Neutron's record of a port, and raises its revision. The function must not use the cloud.
func (c *Cloud) ChangePort(id string, change func(*Port)) {
	c.locked(func() {
		if p := c.neutron.ports[id]; p != nil {
			change(p)
			p.Revision++
		}
	})
}

// DeletePort removes a port, as its owner may at any time. It returns when the switch is configured.
func (c *Cloud) DeletePort(id string) {
	var was Port
	c.locked(func() {
		was = ifBound(c.neutron.ports[id])
		delete(c.neutron.ports, id)
	})
	c.fabric.configure(Unplug, was)
}

// SetActiveAfter sets how long ports that are bound from now on stay DOWN after their plug. The default is 20 ms; if d is negative, they stay DOWN.
func (c *Cloud) SetActiveAfter(d time.Duration) { c.locked(func() { c.neutron.activeAfter = d }) }

// Conflicts describes each binding so far that put a host's switch port, or its MAC address, into a second network.
func (c *Cloud) Conflicts() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.neutron.conflicts)
}

// complete fills in what a new port lacks.
func (n *neutron) complete(p *Port, network Network) {
	p.ID, p.MAC, p.Revision = cmp.Or(p.ID, uuid.NewString()), cmp.Or(p.MAC, n.newMAC()), 1
	p.VNICType, p.VIFType, p.Status = cmp.Or(p.VNICType, "normal"), cmp.Or(p.VIFType, unbound), cmp.Or(p.Status, "DOWN")
	if p.FixedIPs == nil {
		p.FixedIPs = []FixedIP{}
		seen := map[bool]bool{} // one address of each version
		for _, s := range network.Subnets {
			if v6 := strings.Contains(s.CIDR, ":"); !seen[v6] {
				seen[v6], p.FixedIPs = true, append(p.FixedIPs, FixedIP{SubnetID: s.ID})
			}
		}
	}
	n.assign(p, network)
}

// assign gives an address to each fixed IP that names only a subnet.
func (n *neutron) assign(p *Port, network Network) {
	for i, ip := range p.FixedIPs {
		for _, s := range network.Subnets {
			prefix := netip.MustParsePrefix(s.CIDR)
			if given, err := netip.ParseAddr(ip.Address); err == nil && prefix.Contains(given) {
				p.FixedIPs[i].SubnetID = s.ID
			} else if ip.Address == "" && ip.SubnetID == s.ID {
				n.serial++
				host := 2 + n.serial%max(1<<min(prefix.Addr().BitLen()-prefix.Bits(), 16)-3, 1)
				bytes := prefix.Addr().AsSlice()
				bytes[len(bytes)-2] |= byte(host >> 8 & 0xff)
				bytes[len(bytes)-1] |= byte(host & 0xff)
				address, _ := netip.AddrFromSlice(bytes)
				p.FixedIPs[i].Address = address.String()
			}
		}
	}
}

func (n *neutron) newMAC() string {
	n.serial++
	return fmt.Sprintf("fa:16:3e:%02x:%02x:%02x", n.serial>>16&0xff, n.serial>>8&0xff, n.serial&0xff)
}

// bind tries to bind a port that has a host and no binding, as Neutron does after every write.
func (c *Cloud) bind(p *Port, fail bool) (tried bool) {
	n := &c.neutron
	if p.Host == "" || p.Bound() {
		return false
	}
	if fail || p.VNICType != "baremetal" {
		p.VIFType = bindingFailed
		return true
	}
	p.VIFType = bound
	for _, other := range n.ports {
		if other.Host != p.Host || !other.Bound() || other.NetworkID == p.NetworkID {
			continue
		}
		if strings.EqualFold(other.MAC, p.MAC) || slices.ContainsFunc(p.Links(), func(link string) bool { return slices.Contains(other.Links(), link) }) {
			n.conflicts = append(n.conflicts, fmt.Sprintf("the card %s of %s was bound in %s while it was bound in %s",
				p.MAC, p.Host, n.networks[p.NetworkID].Name, n.networks[other.NetworkID].Name))
		}
	}
	return true
}

func (n *neutron) sees(t *token, p *Port) bool {
	return t.runsNeutron() || t.sees(p.Project) || t.sees(n.networks[p.NetworkID].Project)
}

func (n *neutron) portViews(r *request) (views []object) {
	ports := n.ports
	if len(r.args) > 0 {
		ports = map[string]*Port{"": n.ports[r.args[0]]}
	}
	for _, p := range ports {
		if p != nil && r.admits("mac_address", p.MAC) && r.admits("binding:host_id", p.Host) && r.admits("device_id", p.DeviceID) && n.sees(r.token, p) {
			views = append(views, p.view(r.token))
		}
	}
	return views
}

func (p Port) view(t *token) object {
	v := owned(p.ID, p.Name, p.Project)
	maps.Copy(v, convert[object](p))
	v["allowed_address_pairs"], v["binding:vif_details"] = []any{}, object{}
	for key, empty := range (object{"fixed_ips": []any{}, "security_groups": []any{}, "extra_dhcp_opts": []any{}, "binding:profile": object{}}) {
		if v[key] == nil {
			v[key] = empty
		}
	}
	if !t.runsNeutron() {
		maps.DeleteFunc(v, func(key string, _ any) bool { return strings.HasPrefix(key, "binding:") && key != "binding:vnic_type" })
	}
	return v
}
