// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/auth/signouts"
	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/internal/listcache"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/internal/receipts"
	"ferrite/httpapi/policy"
	"ferrite/internal/openstack/keystone"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// request is one request being answered; owned by its connection's goroutine and pooled.
type request struct {
	s       *Server
	ctx     *fasthttp.RequestCtx
	route   *route
	params  []string // of the route's pattern, in order
	version wire.Version
	view    wire.View
	id      string       // "req-UUID", of the answer
	global  string       // the caller's own request ID, else id; the request's effects carry it
	user    string       // the authenticated user, "" = none
	userID  string       // the user's ID in Keystone, where names are unique only within a domain; "" = it has none
	node    string       // UUID of the node that the request is about, for the audit line
	base    string       // "http://host:6385"
	query   []pair       // decoded, in order; read by parseQuery
	conn    *limits.Conn // nil in tests without one
	body    []byte       // buffer for the body
	unread  bool         // the body is large, and is read once the caller is authorized
	release func()       // gives back the room of a large body; nil = it has none
	slot    limits.Slot

	key     *receipts.Request // nil = it has no idempotency key, or that is ignored
	receipt *node.Receipt     // for the commit of its change; nil = none

	who          policy.Principal     // roles and scope of the caller
	facts        *policy.Token        // that who was bound with; nil = no policy file applies
	via          auth.Identity        // the caller's API token, or its person at an issuer
	session      *signouts.Stamp      // nil = the caller has none
	confirmed    bool                 // authentication has confirmed the replica
	token        string               // the caller's Keystone token, "" = none; it must not be stored or logged
	expires      time.Time            // of the credentials
	calls        keystone.AccessRules // that the token is limited to
	validator    validator
	polled       time.Duration       // how long it has waited for a change
	page         *listcache.LastPage // of a tagged list of nodes
	parts        [][]byte            // the body of the answer, if it is sent as immutable parts
	precondition node.Precondition   // of If-Match
	asOf         *time.Time          // of headerAsOf; nil = there is none
	untracked    string              // a field of its selector that can change without a commit of a node or a baseline; "" = none
	unchanged    bool                // a heartbeat without news, or a plan: it gets no audit line
}

type pair struct{ key, value string }

func (r *request) minor() int     { return r.version.Minor }
func (r *request) method() string { return string(r.ctx.Method()) }
func (r *request) path() string   { return string(r.ctx.URI().PathOriginal()) }

// param is the i-th variable of the route's path.
func (r *request) param(i int) string { return r.params[i] }

// parseQuery decodes the query once.
func (r *request) parseQuery() {
	r.query = r.query[:0]
	for k, v := range r.ctx.QueryArgs().All() {
		r.query = append(r.query, pair{string(k), string(v)})
	}
	for _, name := range listFilters {
		r.joinRepeated(name)
	}
}

// listFilters are the filters that take a list. Clients separate its values by commas, or repeat the argument as openstacksdk does.
var listFilters = []string{"shard", "conductor_groups", "addresses"}

// joinRepeated replaces the repetitions of a query argument by one with all their values.
func (r *request) joinRepeated(name string) {
	if values := r.args(name); len(values) > 1 {
		r.query = slices.DeleteFunc(r.query, func(p pair) bool { return p.key == name })
		r.query = append(r.query, pair{name, strings.Join(values, ",")})
	}
}

// readable reports whether the decoded path and query are UTF-8: responses echo parts of them.
func (r *request) readable(segs []string) bool {
	for _, s := range segs {
		if !utf8.ValidString(s) {
			return false
		}
	}
	for _, p := range r.query {
		if !utf8.ValidString(p.key) || !utf8.ValidString(p.value) {
			return false
		}
	}
	return true
}

// arg is a query argument's last value.
func (r *request) arg(name string) (string, bool) {
	for i := len(r.query) - 1; i >= 0; i-- {
		if r.query[i].key == name {
			return r.query[i].value, true
		}
	}
	return "", false
}

// args are all values of a query argument.
func (r *request) args(name string) []string {
	var out []string
	for _, p := range r.query {
		if p.key == name {
			out = append(out, p.value)
		}
	}
	return out
}

// allow refuses query arguments that the endpoint does not know.
func (r *request) allow(names ...string) error {
	var unknown []string
	for _, p := range r.query {
		if !slices.Contains(names, p.key) && !slices.Contains(unknown, p.key) {
			unknown = append(unknown, p.key)
		}
	}
	return param.Unexpected(unknown)
}

// arguments are query arguments and the members of the JSON body in one namespace, as PUT states and the like have them.
func (r *request) arguments(names ...string) (map[string]any, error) {
	out := map[string]any{}
	for _, p := range r.query {
		out[p.key] = p.value
	}
	if body := r.ctx.PostBody(); len(body) > 0 {
		m, err := wire.DecodeObject(body)
		if err != nil {
			return nil, err
		}
		maps.Copy(out, m)
	}
	return out, param.Only(out, names...)
}

// waitContext releases the work slot, and returns the context for a call to the conductors. That does not depend on the request.
func (r *request) waitContext() (context.Context, context.CancelFunc) {
	r.leave()
	return context.WithTimeout(context.Background(), r.s.cfg.CommandWait)
}

// header sets a response header, spelled as given.
func (r *request) header(name, value string) {
	r.ctx.Response.Header.SetCanonical([]byte(name), []byte(value))
}

// buffer is the response's own buffer, to append to and hand to json.
func (r *request) buffer() []byte { return r.ctx.Response.SwapBody(nil)[:0] }

// json answers with a body.
func (r *request) json(status int, body []byte) {
	r.ctx.Response.SetStatusCode(status)
	r.ctx.Response.Header.SetContentType("application/json")
	r.ctx.Response.SwapBody(body)
}

// marshal answers with a value as JSON.
func (r *request) marshal(status int, v any) error {
	b, err := json.Marshal(v)
	if err == nil {
		r.json(status, append(r.buffer(), b...))
	}
	return err
}

// document answers 200 with a value as JSON.
func (r *request) document(v any) error { return r.marshal(http.StatusOK, v) }

// empty answers without body and content type.
func (r *request) empty(status int) {
	r.ctx.Response.ResetBody()
	r.ctx.Response.SetStatusCode(status)
	r.ctx.Response.Header.SetContentType("")
}

// accepted is 202 with a Location.
func (r *request) accepted(path string) {
	r.empty(fasthttp.StatusAccepted)
	r.location(path)
}

// location sets an absolute URL below the base.
func (r *request) location(path string) { r.header("Location", r.base+path) }

// callersID returns the request's X-Openstack-Request-Id, which traces a call across services (oslo.middleware). It falls back to our own
// ID unless the value has the form "req-UUID".
func callersID(h *fasthttp.RequestHeader, own string) string {
	b := h.PeekCanonical([]byte("X-Openstack-Request-Id"))
	if len(b) != len("req-")+36 || string(b[:4]) != "req-" {
		return own
	}
	for i, c := range b[4:] {
		switch dash := i == 8 || i == 13 || i == 18 || i == 23; {
		case dash && c != '-', !dash && (c < '0' || c > '9' && c < 'a' || c > 'f'):
			return own
		}
	}
	return string(b)
}

// newRequestID returns "req-" and a random UUID. The ID is no secret, so it needs no entropy from the kernel.
func newRequestID() string {
	var id uuid.UUID
	binary.LittleEndian.PutUint64(id[:], rand.Uint64())
	binary.LittleEndian.PutUint64(id[8:], rand.Uint64())
	id[6], id[8] = id[6]&0x0f|0x40, id[8]&0x3f|0x80 // version 4, RFC 9562 variant
	return "req-" + id.String()
}
