// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
)

// Network is a network in Neutron. AddNetwork fills in what is empty.
type Network struct {
	ID, Name       string
	Project        string // the default is "admin"
	Shared         bool
	Physnet        string    // of a network with one segment
	Segments       []Segment // of a network with several; only then does Neutron offer the resource "segments"
	Subnets        []Subnet  // nil means one IPv4 subnet
	NoPortSecurity bool
	MTU            int // the default is 1500
}

// Segment is a part of a network on one physical network.
type Segment struct{ ID, Physnet string }

// Subnet is a range of addresses.
type Subnet struct {
	ID, CIDR  string
	SegmentID string // in a routed network
	IPv6Mode  string // such as dhcpv6-stateful

	NoDHCP, NoGateway bool
	DNS               []string
	Routes            []Route
}

// Route is one of a subnet's host routes.
type Route struct {
	Destination string `json:"destination"`
	NextHop     string `json:"nexthop"`
}

// SecurityGroup is a security group, without rules.
type SecurityGroup struct{ ID, Name, Project string }

type neutron struct {
	networks    map[string]Network
	groups      map[string]SecurityGroup
	ports       map[string]*Port
	serial      int  // of the last address or MAC address that was given out
	segmented   bool // a network has segments
	pageSize    int
	activeAfter time.Duration
	conflicts   []string
}

func (c *Cloud) newNeutron() *service {
	c.neutron = neutron{networks: map[string]Network{}, groups: map[string]SecurityGroup{}, ports: map[string]*Port{}, activeAfter: 20 * time.Millisecond}
	n := &c.neutron
	routes := []route{{"POST ports", c.createPort}, {"PUT ports/{id}", c.updatePort}, {"DELETE ports/{id}", c.deletePort}}
	for _, k := range []collection{
		{"networks", "Network", "name project_id tenant_id shared router:external status provider:physical_network", n.networkViews},
		{"subnets", "Subnet", "name project_id tenant_id network_id segment_id ip_version", n.subnetViews},
		{"segments", "Segment", "name network_id physical_network", n.segmentViews},
		{"security-groups", "SecurityGroup", "name project_id tenant_id", n.groupViews},
		{"ports", "Port", "name project_id tenant_id network_id mac_address device_id device_owner status binding:host_id description admin_state_up", n.portViews},
	} {
		read := func(r *request) answer { return c.read(r, k) }
		routes = append(routes, route{"GET " + k.path, read}, route{"GET " + k.path + "/{id}", read})
	}
	return &service{name: Neutron, kind: "network", version: "v2.0", refuse: neutronError, routes: routes}
}

// AddNetwork adds a network, and returns it.
func (c *Cloud) AddNetwork(n Network) Network {
	c.mu.Lock()
	defer c.mu.Unlock()
	n.ID, n.Project = cmp.Or(n.ID, uuid.NewString()), cmp.Or(n.Project, "admin")
	n.Segments, n.Subnets = slices.Clone(n.Segments), slices.Clone(n.Subnets)
	if n.Subnets == nil {
		n.Subnets = []Subnet{{CIDR: fmt.Sprintf("10.%d.0.0/16", len(c.neutron.networks)%256)}}
	}
	for i := range n.Segments {
		n.Segments[i].ID = cmp.Or(n.Segments[i].ID, uuid.NewString())
	}
	for i := range n.Subnets {
		n.Subnets[i].ID = cmp.Or(n.Subnets[i].ID, uuid.NewString())
	}
	c.neutron.networks[n.ID] = n
	c.neutron.segmented = c.neutron.segmented || len(n.Segments) > 0
	return n
}

// DeleteNetwork removes a network, which must have no ports.
func (c *Cloud) DeleteNetwork(id string) { c.locked(func() { delete(c.neutron.networks, id) }) }

// AddSecurityGroup adds a security group, by default to ServiceProject, and returns it.
func (c *Cloud) AddSecurityGroup(g SecurityGroup) SecurityGroup {
	g.ID, g.Project = cmp.Or(g.ID, uuid.NewString()), cmp.Or(g.Project, ServiceProject)
	c.locked(func() { c.neutron.groups[g.ID] = g })
	return g
}

// SetPageSize limits the length of Neutron's lists, as its pagination_max_limit does. A full page links to the next, which may be empty.
func (c *Cloud) SetPageSize(n int) { c.locked(func() { c.neutron.pageSize = n }) }

func neutronError(status int, kind, message string) answer {
	return reply(status, object{"NeutronError": object{"type": kind, "message": message, "detail": ""}})
}

func notFound(kind, id string) answer {
	return neutronError(http.StatusNotFound, kind+"NotFound", kind+" "+id+" could not be found.")
}

func badRequest(message string) answer {
	return neutronError(http.StatusBadRequest, "HTTPBadRequest", message)
}

// collection is a kind of resource that can be read.
type collection struct {
	path, kind string
	filters    string                  // the keys by which lists can be filtered, besides id
	views      func(*request) []object // what the caller may see; it may leave out what the request does not ask for
}

// read answers a GET of one resource or of a list.
func (c *Cloud) read(r *request, k collection) answer {
	if k.path == "segments" && !c.neutron.segmented {
		return neutronError(http.StatusNotFound, "HTTPNotFound", "The resource could not be found.")
	}
	name := strings.ReplaceAll(k.path, "-", "_")
	views := k.views(r)
	if len(r.args) > 0 {
		for _, v := range views {
			if v["id"] == r.args[0] {
				return reply(http.StatusOK, object{strings.TrimSuffix(name, "s"): pick(v, r.Query["fields"])})
			}
		}
		return notFound(k.kind, r.args[0])
	}
	for key, values := range r.Query {
		switch {
		case slices.Contains([]string{"fields", "limit", "marker", "sort_key", "sort_dir"}, key):
		case key != "id" && !slices.Contains(strings.Fields(k.filters), key):
			return badRequest("['" + key + "'] is invalid attribute for filtering")
		default:
			views = slices.DeleteFunc(views, func(v object) bool { return !among(fmt.Sprint(v[key]), values) })
		}
	}
	if marker := r.Query.Get("marker"); marker != "" && k.path == "ports" && c.neutron.ports[marker] == nil {
		return notFound(k.kind, marker)
	}
	views, next := page(views, r.Query, cmp.Or(r.fault.PageSize, c.neutron.pageSize))
	for i, v := range views {
		views[i] = pick(v, r.Query["fields"])
	}
	body := object{name: views}
	if next != "" {
		link := c.url + "/network/v2.0/" + k.path + "?" + next
		body[name+"_links"] = []object{{"rel": "next", "href": link}, {"rel": "previous", "href": link + "&page_reverse=True"}}
	}
	return reply(http.StatusOK, body)
}

// admits applies one of a request's filters before a view is built, which is costly when a bench has many resources.
func (r *request) admits(key, value string) bool {
	if len(r.args) > 0 {
		return key != "id" || value == r.args[0]
	}
	return !r.Query.Has(key) || among(value, r.Query[key])
}

// among compares as Neutron's database does, without regard to case.
func among(value string, values []string) bool {
	return slices.ContainsFunc(values, func(v string) bool { return strings.EqualFold(v, value) })
}

func pick(v object, fields []string) object {
	if len(fields) > 0 {
		maps.DeleteFunc(v, func(key string, _ any) bool { return !slices.Contains(fields, key) })
	}
	return v
}

// page returns the page that a query asks for, and the query of the next. A size of zero is no limit.
func page(all []object, query url.Values, size int) (views []object, next string) {
	id := func(v object) string { return fmt.Sprint(v["id"]) }
	views = slices.DeleteFunc(append([]object{}, all...), func(v object) bool { return id(v) <= query.Get("marker") })
	slices.SortFunc(views, func(a, b object) int { return cmp.Compare(id(a), id(b)) })
	if limit, err := strconv.Atoi(query.Get("limit")); err == nil && limit > 0 && (size == 0 || limit < size) {
		size = limit
	}
	if size == 0 || len(views) < size {
		return views, ""
	}
	query = maps.Clone(query)
	query.Set("marker", id(views[size-1]))
	query.Set("limit", strconv.Itoa(size))
	return views[:size], query.Encode()
}

func (n Network) visibleTo(t *token) bool { return n.Shared || t.runsNeutron() || t.sees(n.Project) }

func owned(id, name, project string) object {
	return object{"id": id, "name": name, "project_id": project, "tenant_id": project, "description": "", "tags": []string{}, "created_at": created, "updated_at": created}
}

func orNull(s string) any {
	if s == "" {
		return nil
	}
	return s
}

func provider(physnet string) object {
	kind := "vlan"
	if physnet == "" {
		kind = "vxlan"
	}
	return object{"provider:network_type": kind, "provider:physical_network": orNull(physnet), "provider:segmentation_id": 100}
}

func (n *neutron) networkViews(r *request) (views []object) {
	for _, network := range n.networks {
		if !network.visibleTo(r.token) || !r.admits("id", network.ID) || !r.admits("name", network.Name) {
			continue
		}
		subnets := []string{}
		for _, s := range network.Subnets {
			subnets = append(subnets, s.ID)
		}
		v := owned(network.ID, network.Name, network.Project)
		maps.Copy(v, object{"status": "ACTIVE", "admin_state_up": true, "mtu": cmp.Or(network.MTU, 1500), "router:external": false, "shared": network.Shared, "subnets": subnets, "port_security_enabled": !network.NoPortSecurity, "revision_number": 2})
		switch {
		case !r.token.has("admin"):
		case len(network.Segments) > 1:
			var segments []object
			for _, s := range network.Segments {
				segments = append(segments, provider(s.Physnet))
			}
			v["segments"] = segments
		case len(network.Segments) == 1:
			maps.Copy(v, provider(network.Segments[0].Physnet))
		default:
			maps.Copy(v, provider(network.Physnet))
		}
		views = append(views, v)
	}
	return views
}

func (n *neutron) subnetViews(r *request) (views []object) {
	for _, network := range n.networks {
		for _, s := range network.Subnets {
			if !network.visibleTo(r.token) || !r.admits("id", s.ID) || !r.admits("network_id", network.ID) {
				continue
			}
			prefix := netip.MustParsePrefix(s.CIDR)
			v := owned(s.ID, network.Name, network.Project)
			maps.Copy(v, object{
				"network_id": network.ID, "cidr": s.CIDR, "ip_version": 4, "enable_dhcp": !s.NoDHCP, "gateway_ip": prefix.Addr().Next(),
				"ipv6_address_mode": orNull(s.IPv6Mode), "ipv6_ra_mode": orNull(s.IPv6Mode),
				"host_routes": append([]Route{}, s.Routes...), "dns_nameservers": append([]string{}, s.DNS...),
			})
			if s.NoGateway {
				v["gateway_ip"] = nil
			}
			if prefix.Addr().Is6() {
				v["ip_version"] = 6
			}
			if len(network.Segments) > 0 && r.token.has("admin") {
				v["segment_id"] = orNull(s.SegmentID)
			}
			views = append(views, v)
		}
	}
	return views
}

func (n *neutron) segmentViews(r *request) (views []object) {
	for _, network := range n.networks {
		for _, s := range network.Segments {
			if r.token.has("admin") {
				views = append(views, object{"id": s.ID, "name": nil, "network_id": network.ID, "network_type": "vlan", "physical_network": orNull(s.Physnet), "segmentation_id": 100})
			}
		}
	}
	return views
}

func (n *neutron) groupViews(r *request) (views []object) {
	for _, g := range n.groups {
		if r.token.sees(g.Project) {
			views = append(views, owned(g.ID, g.Name, g.Project))
		}
	}
	return views
}
