// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/internal/router"
	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// hidden selects the error for a request whose microversion is older than the route's.
type hidden int

const (
	gone            hidden = iota // 404 form B
	gonePlain                     // 404 form A, "Resource could not be found."
	notAllowed                    // 405 form B
	goneAfterPolicy               // gonePlain, but a caller whom the policy refuses gets 403
	notMine                       // 406 form A
)

// The methods of routes.
const get, post, put, patch, del = http.MethodGet, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete

// route is the row of one API endpoint.
type route struct {
	method  string
	path    string       // "/nodes/{node}/states/power", below /v1
	since   int          // minimum minor
	old     hidden       // error for older microversions
	oldText string       // with gone: the description
	rule    *policy.Rule // checked before the handler runs; nil = for system admins only (A1)
	handle  func(r *request) error
	doc     openapi.Operation // summary, query arguments and schemas

	noHost int         // status of node.NoHost, 0 = 404
	asks   bool        // Ironic asks the node's conductor before anything else: without one the request is refused
	plans  bool        // it needs the rules and drivers, which a conductor that is joining has not started
	local  bool        // needs no read index: it returns nothing from the store
	always bool        // served even while the conductor waits for its peers
	detail bool        // the /detail of a list, which shows all fields
	rank   node.Rank   // priority under overload
	target versionFunc // the record that If-Match is about; nil = the node in the path, if there is one

	keyed  bool                                // it honors an Idempotency-Key (R6)
	replay func(r *request, uuid string) error // shows a repeat what the first request has created

	label string // its name, which newRouter spells once
}

// name is what metrics call the route.
func (t *route) name() string { return t.method + " /v1" + t.path }

// routes returns the rows of all endpoints that the server has (spec api-endpoints.md). Each row stands in the file of its handler.
func (s *Server) routes() []route {
	table := slices.Concat(
		nodeRoutes(), nodeListRoutes(), stateRoutes(), managementRoutes(), indicatorRoutes(), traitRoutes(), vifRoutes(), biosRoutes(),
		firmwareRoutes(), subresourceRoutes(), mediaRoutes(), passthruRoutes(), ofNode(ports, 0), ofNode(groups, 24), groupPortRoutes(),
		volumeRoutes(), allocationRoutes(), driverRoutes(), eventRoutes(), agentRoutes(), inspectionRoutes(), vncRoutes(),
		// The rest is below /v1/x (P6).
		bmcRoutes(), vifRecordRoutes(), releaseRoutes(), timelineRoutes(), consoleRoutes(), ramdiskLogRoutes(), jobRoutes(), planRoutes(), uncleanableRoutes(), enrollRoutes(), fleetRoutes(), summaryRoutes(),
		notificationRoutes(), clusterRoutes(), joinRoutes(), backupRoutes(), compactRoutes(), doubtRoutes(), teardownRoutes(), keyRoutes(),
		sessionRoutes(), tokenRoutes(), companyRoutes(), peopleRoutes(), explainRoutes(), deployRoutes(), baselineRoutes(), problemRoutes(), obstacleRoutes(),
		adviceRoutes(), targetRoutes(), erasureRoutes(),
		userFileRoutes(), policyRoutes(),
	)
	if s.cfg.Resources != nil {
		table = slices.Concat(table, chassisNodeRoutes(), runbookTraitRoutes())
	}
	for _, k := range s.kinds {
		table = append(table, k.routes()...)
	}
	return table
}

// newRouter builds the tree of a table.
func newRouter(table []route) *router.Tree[route] {
	root := &router.Tree[route]{}
	for _, t := range table {
		t.rule = cmp.Or(t.rule, policy.Must("default"))
		t.label = t.name()
		for _, pattern := range t.ways() {
			root.Add(t.method, pattern, &t)
		}
	}
	return root
}

// routeAt returns the route of a method and a path that are known to have one.
func (s *Server) routeAt(method, path string) *route {
	b, _ := s.router.Find(router.Segments(path), nil)
	return b.Route(method)
}

// strict refuses the query arguments that a route's description does not list, and then calls handle.
func strict(handle func(*request) error) func(*request) error {
	return func(r *request) error {
		if err := r.allow(r.route.doc.Query...); err != nil {
			return err
		}
		return handle(r)
	}
}

// leading are node sub-resources that may also precede the node in a path. No node has one of these names.
var leading = []string{"states", "management", "maintenance", "vendor_passthru", "validate"}

// ways returns the paths that lead to a route. /nodes/{node}/states/console is /nodes/states/console/{node}, too: Ironic's own tests use
// that form.
func (t *route) ways() [][]string {
	segs := router.Segments(t.path)
	ways := [][]string{segs}
	if len(segs) < 3 || segs[0] != "nodes" || !slices.Contains(leading, segs[2]) {
		return ways
	}
	end := 3
	for end < len(segs) && !strings.HasPrefix(segs[end], "{") {
		end++
	}
	return append(ways, slices.Concat(segs[:1], segs[2:end], segs[1:2], segs[end:]))
}

// hiddenRoute returns a route of a path that does not exist at a microversion, so that every method gets its 404. It returns nil
// for any other path.
func hiddenRoute(b *router.Tree[route], minor int) *route {
	methods := b.Methods()
	for _, method := range methods {
		if t := b.Route(method); t.since <= minor || t.old != gone && t.old != gonePlain && t.old != goneAfterPolicy {
			return nil
		}
	}
	return b.Route(methods[0])
}

// match finds the route of a request; form B says why there is none.
func (s *Server) match(r *request, segs []string) (*route, error) {
	b, params := s.router.Find(segs, r.params[:0])
	if stem, ok := r.jsonStem(segs[len(segs)-1]); ok { // "detail.json" is a fixed segment; an ident keeps its suffix, which may be part of a name
		if fixed, p := s.router.Find(append(slices.Clone(segs[:len(segs)-1]), stem), nil); fixed != nil && (b == nil || len(p) < len(params)) {
			b, params = fixed, p
		}
	}
	if b == nil && r.ctx.IsPut() && len(segs) == 4 && segs[0] == "nodes" && segs[2] == "states" { // Ironic takes it for a PUT of states
		return nil, routing(http.StatusMethodNotAllowed, "", get)
	}
	if b == nil {
		return nil, errNoRoute
	}
	r.params = params
	t := b.Route(r.method())
	if t == nil {
		t = hiddenRoute(b, r.minor())
	}
	if t == nil {
		return nil, routing(http.StatusMethodNotAllowed, "", b.Methods()...)
	}
	if t.since <= r.minor() {
		return t, nil
	}
	switch t.old {
	case goneAfterPolicy:
		if r.who.System && t.method == r.method() {
			r.route = t
			if err := r.authorize(); err != nil {
				return nil, err
			}
		}
		fallthrough
	case gonePlain:
		return nil, &wire.Refusal{
			Status: http.StatusNotFound, Code: errcode.UnknownRoute, Text: "Resource could not be found.",
		}
	case notAllowed:
		return nil, routing(http.StatusMethodNotAllowed, "", b.Methods()...)
	case notMine:
		return nil, param.TooNew(t.path, t.since)
	default:
		return nil, routing(http.StatusNotFound, t.oldText)
	}
}
