// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"ferrite/httpapi/wire"
	"ferrite/node"
	"ferrite/policy"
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

// route is one API endpoint.
type route struct {
	method  string
	path    string // "/nodes/{node}/states/power", below /v1
	since   int    // minimum minor
	old     hidden // error for older microversions
	oldText string // with gone: the description
	handle  func(r *request) error
	noHost  int       // status of node.NoHost, 0 = 404
	asks    bool      // Ironic asks the node's conductor before anything else: without one the request is refused
	local   bool      // needs no read index: it returns nothing from the store
	always  bool      // served even while the conductor waits for its peers
	rank    node.Rank // priority under overload

	rule   *policy.Rule // newRouter takes it from routeRules
	target versionFunc  // the record that If-Match is about; nil = the node in the path, if there is one
}

// name is what metrics call the route.
func (t *route) name() string { return t.method + " /v1" + t.path }

// branch is a node of the router's tree: one path segment.
type branch struct {
	literal map[string]*branch
	param   *branch
	methods map[string]*route
	allow   string // of 405
}

// newRouter builds the tree from the table. A pattern given twice is a defect.
func newRouter(routes []route) *branch {
	root := &branch{}
	for i := range routes {
		t := &routes[i]
		t.rule = ruleOf(t)
		for _, segs := range t.ways() {
			b := root
			for _, seg := range segs {
				b = b.child(seg)
			}
			if b.methods == nil {
				b.methods = map[string]*route{}
			}
			if b.methods[t.method] != nil {
				panic(fmt.Sprintf("route %s %s is in the table twice", t.method, t.path))
			}
			b.methods[t.method] = t
		}
	}
	root.finish()
	return root
}

// leading are node sub-resources that may also precede the node in a path. No node has one of these names.
var leading = []string{"states", "management", "maintenance", "vendor_passthru", "validate"}

// ways returns the paths that lead to a route. /nodes/{node}/states/console is /nodes/states/console/{node}, too: Ironic's own tests use
// that form.
func (t *route) ways() [][]string {
	segs := segments(t.path)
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

func (b *branch) child(seg string) *branch {
	if strings.HasPrefix(seg, "{") {
		if b.param == nil {
			b.param = &branch{}
		}
		return b.param
	}
	if b.literal == nil {
		b.literal = map[string]*branch{}
	}
	if b.literal[seg] == nil {
		b.literal[seg] = &branch{}
	}
	return b.literal[seg]
}

// finish computes the Allow headers.
func (b *branch) finish() {
	var methods []string
	for m := range b.methods {
		methods = append(methods, m)
	}
	slices.Sort(methods)
	b.allow = strings.Join(methods, ", ")
	for _, c := range b.literal {
		c.finish()
	}
	if b.param != nil {
		b.param.finish()
	}
}

// find walks the path's segments; a literal takes precedence over a variable. Variables are appended to params.
func (b *branch) find(segs []string, params []string) (*branch, []string) {
	if len(segs) == 0 {
		if b.methods == nil {
			return nil, nil
		}
		return b, params
	}
	if c := b.literal[segs[0]]; c != nil {
		if found, p := c.find(segs[1:], params); found != nil {
			return found, p
		}
	}
	if b.param != nil && segs[0] != "" {
		return b.param.find(segs[1:], append(params, segs[0]))
	}
	return nil, nil
}

// hiddenRoute returns a route of a path that does not exist at a microversion, so that every method gets its 404. It returns nil
// for any other path.
func (b *branch) hiddenRoute(minor int) *route {
	for _, t := range b.methods {
		if t.since <= minor || t.old != gone && t.old != gonePlain && t.old != goneAfterPolicy {
			return nil
		}
	}
	first, _, _ := strings.Cut(b.allow, ",")
	return b.methods[first]
}

// segments splits a path: "/nodes/x" is [nodes x], "/" is [].
func segments(path string) []string {
	path = strings.TrimPrefix(path, "/")
	if path == "" {
		return nil
	}
	return strings.Split(path, "/")
}

// split takes a request's path apart: one trailing slash is ignored, /v1 may be left out, escapes are decoded. ok is
// false when an escape is broken.
func split(path string) (segs []string, ok bool) {
	for strings.HasPrefix(path, "//") { // of an endpoint that ends with a slash
		path = path[1:]
	}
	if len(path) > 1 {
		path = strings.TrimSuffix(path, "/")
	}
	segs = segments(path)
	for i, s := range segs {
		if strings.IndexByte(s, '%') < 0 {
			continue
		}
		d, err := url.PathUnescape(s)
		if err != nil {
			return nil, false
		}
		segs[i] = d
	}
	return segs, true
}

// match finds the route of a request; form B says why there is none.
func (s *Server) match(r *request, segs []string) (*route, error) {
	b, params := s.router.find(segs, r.params[:0])
	if stem, ok := r.jsonStem(segs[len(segs)-1]); ok { // "detail.json" is a fixed segment; an ident keeps its suffix, which may be part of a name
		if fixed, p := s.router.find(append(slices.Clone(segs[:len(segs)-1]), stem), nil); fixed != nil && (b == nil || len(p) < len(params)) {
			b, params = fixed, p
		}
	}
	if b == nil && r.ctx.IsPut() && len(segs) == 4 && segs[0] == "nodes" && segs[2] == "states" { // Ironic takes it for a PUT of states
		return nil, &routing{status: http.StatusMethodNotAllowed, allow: http.MethodGet}
	}
	if b == nil {
		return nil, &routing{status: http.StatusNotFound}
	}
	r.params = params
	t := b.methods[r.method()]
	if t == nil {
		t = b.hiddenRoute(r.minor())
	}
	if t == nil {
		return nil, &routing{status: http.StatusMethodNotAllowed, allow: b.allow}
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
		return nil, &wire.Refusal{Status: http.StatusNotFound, Text: "Resource could not be found."}
	case notAllowed:
		return nil, &routing{status: http.StatusMethodNotAllowed, allow: b.allow}
	case notMine:
		return nil, tooNew(t.path, t.since)
	default:
		return nil, &routing{status: http.StatusNotFound, text: t.oldText}
	}
}
