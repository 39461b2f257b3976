// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud

import (
	"net/http"
	"strings"
)

// Policies are the default policies of one release of OpenStack.
type Policies int

// The releases whose policies a cloud can have.
const (
	// Current are those of August 2026. Neutron lets only the role service write a port's profile, and shows that role all networks,
	// subnets and ports, but physical networks and segments only to admins. Neutron and Glance refuse the system scope.
	Current Policies = iota
	// Zed lets admins do everything, and Neutron and Glance do not know the role service.
	Zed
)

// SetPolicies chooses the policies for all tokens, also those that exist. The default is Current.
func (c *Cloud) SetPolicies(p Policies) { c.locked(func() { c.keystone.policies = p }) }

func (t *token) underZed() bool { return *t.policies == Zed }

// runsNeutron reports whether the token may see and change the ports of all projects, with their hosts and addresses.
func (t *token) runsNeutron() bool { return t.has("admin") || t.has("service") && !t.underZed() }

// maySet reports whether the token may write an attribute of a port.
func (t *token) maySet(key string, p *Port, network Network, creating bool) bool {
	switch {
	case key == "binding:profile" && !t.underZed():
		return t.has("service")
	case t.runsNeutron():
		return true
	case key == "binding:host_id", key == "binding:profile":
		return false
	case key == "mac_address" && (!creating || !t.sees(network.Project)):
		return false
	}
	return t.sees(p.Project)
}

// admitted applies the rules that depend only on the token and the route.
func (r *request) admitted() bool {
	t := r.token
	switch {
	case r.Service == Keystone, t.underZed():
		return true
	case r.Service != Cinder && t.user.Project == "":
		return false
	case r.Service == Neutron:
		return true
	case r.Method != http.MethodGet, strings.HasSuffix(r.Route, "/file"):
		return t.has("member")
	}
	return t.has("reader")
}
