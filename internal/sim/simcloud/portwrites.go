// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// attributes are the keys of a port in a request.
type attributes map[string]json.RawMessage

func (c *Cloud) createPort(r *request) answer {
	n := &c.neutron
	given, refusal := parsePort(r)
	if refusal.status != 0 {
		return refusal
	}
	var id string
	if json.Unmarshal(given["network_id"], &id) != nil {
		return badRequest("Failed to parse request. Required attribute 'network_id' not specified")
	}
	network, ok := n.networks[id]
	if !ok || !network.visibleTo(r.token) {
		return notFound("Network", id)
	}
	p := Port{NetworkID: id, Project: r.Project, Up: true, PortSecurity: !network.NoPortSecurity}
	if refusal := n.change(r, &p, given); refusal.status != 0 {
		return refusal
	}
	n.complete(&p, network)
	n.ports[p.ID] = &p
	return c.finish(r, &p, http.StatusCreated)
}

func (c *Cloud) updatePort(r *request) answer {
	n := &c.neutron
	given, refusal := parsePort(r)
	if refusal.status != 0 {
		return refusal
	}
	p, refusal := n.target(r)
	if p == nil {
		return refusal
	}
	next := convert[Port](p)
	next.binding = p.binding
	if refusal := n.change(r, &next, given); refusal.status != 0 {
		return refusal
	}
	n.assign(&next, n.networks[p.NetworkID])
	if next.Host != p.Host || next.VNICType != p.VNICType || len(next.Profile)+len(p.Profile) > 0 && !reflect.DeepEqual(next.Profile, p.Profile) {
		next.VIFType, next.Status = unbound, "DOWN"
		next.binding++
		r.rewiring.unplug = ifBound(p)
	}
	next.Revision++
	*p = next
	return c.finish(r, p, http.StatusOK)
}

// finish binds a port that was written, and answers with it. A binding raises the revision beyond that of the answer.
func (c *Cloud) finish(r *request, p *Port, status int) answer {
	tried := c.bind(p, r.fault.FailBinding)
	a := reply(status, object{"port": p.view(r.token)})
	if tried {
		p.Revision++
	}
	if p.Status != "ACTIVE" { // the switch driver acts on any write to such a port
		r.rewiring.plug, r.rewiring.created = ifBound(p), status == http.StatusCreated
	}
	return a
}

func (c *Cloud) deletePort(r *request) answer {
	p, refusal := c.neutron.target(r)
	if p == nil {
		return refusal
	}
	delete(c.neutron.ports, p.ID)
	r.rewiring.unplug = ifBound(p)
	return reply(http.StatusNoContent, nil)
}

// target returns the port of a PUT or DELETE, or the refusal. Neutron ignores an If-Match that it does not understand.
func (n *neutron) target(r *request) (*Port, answer) {
	p := n.ports[r.args[0]]
	if p == nil || !n.sees(r.token, p) {
		return nil, notFound("Port", r.args[0])
	}
	if text, ok := strings.CutPrefix(strings.Trim(r.Header.Get("If-Match"), `"`), "revision_number="); ok {
		want, err := strconv.Atoi(text)
		if err != nil {
			return nil, neutronError(http.StatusBadRequest, "BadRequest", "Revision number etag must be in the format of revision_number=<int>")
		}
		if want != p.Revision {
			return nil, neutronError(http.StatusPreconditionFailed, "RevisionNumberConstraintFailed", fmt.Sprintf("Constrained to %d, but current revision is %d", want, p.Revision))
		}
	}
	return p, answer{}
}

func parsePort(r *request) (attributes, answer) {
	var body struct{ Port attributes }
	if err := json.Unmarshal(r.Body, &body); err != nil || body.Port == nil {
		return nil, badRequest("Unable to find 'port' in request body")
	}
	return body.Port, answer{}
}

// change applies a request's attributes to a copy of a port. It returns a refusal, or the zero answer.
func (n *neutron) change(r *request, p *Port, given attributes) answer {
	network, creating := n.networks[p.NetworkID], r.Method == http.MethodPost
	var mac *string
	var options []struct {
		Name      string  `json:"opt_name"`
		Value     *string `json:"opt_value"`
		IPVersion int     `json:"ip_version"`
	}
	fields := object{
		"name": &p.Name, "description": &p.Description, "admin_state_up": &p.Up, "device_id": &p.DeviceID, "device_owner": &p.DeviceOwner,
		"fixed_ips": &p.FixedIPs, "security_groups": &p.SecurityGroups, "port_security_enabled": &p.PortSecurity, "mac_address": &mac,
		"extra_dhcp_opts": &options, "binding:vnic_type": &p.VNICType, "binding:host_id": &p.Host, "binding:profile": &p.Profile,
	}
	if creating {
		maps.Copy(fields, object{"network_id": &p.NetworkID, "project_id": &p.Project, "tenant_id": &p.Project})
	}
	for _, key := range slices.Sorted(maps.Keys(given)) {
		field, writable := fields[key]
		if !writable {
			if _, exists := p.view(r.token)[key]; exists {
				return badRequest("Cannot update read-only attribute " + key)
			}
			return badRequest("Unrecognized attribute(s) '" + key + "'")
		}
		reflect.ValueOf(field).Elem().SetZero()
		nullable := []string{"mac_address", "binding:host_id", "binding:profile", "security_groups", "extra_dhcp_opts"}
		if json.Unmarshal(given[key], field) != nil || string(given[key]) == "null" && !slices.Contains(nullable, key) {
			return badRequest(fmt.Sprintf("Invalid input for %s. Reason: %s is not valid.", key, given[key]))
		}
		if !r.token.maySet(key, p, network, creating) {
			return neutronError(http.StatusForbidden, "PolicyNotAuthorized", "(rule:update_port and rule:update_port:"+key+") is disallowed by policy")
		}
	}
	if !slices.Contains([]string{"", "normal", "baremetal", "direct", "smart-nic"}, p.VNICType) {
		return badRequest("Invalid input for binding:vnic_type. Reason: " + p.VNICType + " is not in valid_values.")
	}
	if len(given["binding:profile"]) > 4095 {
		return neutronError(http.StatusBadRequest, "InvalidInput", "Invalid input for operation: binding:profile value too large.")
	}
	for _, o := range options {
		o.IPVersion = cmp.Or(o.IPVersion, 4)
		if o.Name == "" || o.Value != nil && *o.Value == "" || o.IPVersion != 4 && o.IPVersion != 6 || o.Value != nil && len(*o.Value) > 255 {
			return neutronError(http.StatusBadRequest, "InvalidInput", "Invalid input for operation: No valid key specs matched for: "+o.Name+".")
		}
		p.Options = slices.DeleteFunc(p.Options, func(old DHCPOption) bool { return old.Name == o.Name && old.IPVersion == o.IPVersion })
		if o.Value != nil {
			p.Options = append(p.Options, DHCPOption{o.Name, *o.Value, o.IPVersion})
		}
	}
	for _, ip := range p.FixedIPs {
		if ip.Address == "" && !slices.ContainsFunc(network.Subnets, func(s Subnet) bool { return s.ID == ip.SubnetID }) {
			return notFound("Subnet", ip.SubnetID)
		}
	}
	if _, ok := given["security_groups"]; ok {
		for _, id := range p.SecurityGroups {
			if g, ok := n.groups[id]; !ok || !r.token.sees(g.Project) {
				return neutronError(http.StatusNotFound, "SecurityGroupNotFound", "Security group "+id+" does not exist")
			}
		}
		if len(p.SecurityGroups) > 0 && !p.PortSecurity {
			return neutronError(http.StatusBadRequest, "PortSecurityAndIPRequiredForSecurityGroups", "Port security must be enabled and port must have an IP address in order to use security groups.")
		}
	}
	if _, ok := given["mac_address"]; ok {
		return n.changeMAC(p, mac)
	}
	return answer{}
}

// changeMAC sets a port's address, or draws one for nil. The port still has the VIFType from before the request,
// so a request that unbinds a port cannot change its address too.
func (n *neutron) changeMAC(p *Port, mac *string) answer {
	if mac == nil {
		mac = new(n.newMAC())
	}
	if parsed, err := net.ParseMAC(*mac); err != nil || len(parsed) != 6 || among(*mac, []string{"00:00:00:00:00:00", "ff:ff:ff:ff:ff:ff"}) {
		return badRequest("Invalid input for mac_address. Reason: '" + *mac + "' is not a valid MAC address.")
	}
	if *mac != p.MAC && p.Bound() {
		return neutronError(http.StatusConflict, "PortBound", fmt.Sprintf(
			"Unable to complete operation on port %s, port is already bound, port type: %s, old_mac %s, new_mac %s.", p.ID, p.VIFType, p.MAC, *mac))
	}
	for _, other := range n.ports {
		if other.ID != p.ID && other.NetworkID == p.NetworkID && strings.EqualFold(other.MAC, *mac) {
			return neutronError(http.StatusConflict, "MacAddressInUse", fmt.Sprintf("Unable to complete operation for network %s. The mac address %s is in use.", p.NetworkID, *mac))
		}
	}
	p.MAC = *mac
	return answer{}
}
