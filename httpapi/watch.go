// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"ferrite/httpapi/wire"
	"ferrite/inventory"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/policy"
)

// HeaderRevision in the answer to a list is a revision from which a watch misses no change of that list.
const HeaderRevision = "Ferrite-Revision"

// watchedKind is how a watch shows the records of one kind.
type watchedKind struct {
	name   string // the collection's path below /v1
	kind   persistence.Kind
	fields func(b []byte, v *wire.View, value any) []byte
}

func watchedWith[T any](name string, fields []*wire.Field[T]) watchedKind {
	return watchedKind{name, persistence.KindOf[T](), func(b []byte, v *wire.View, value any) []byte {
		return wire.AppendSparse(b, v, value.(*T), fields)
	}}
}

func (k *resource[T]) watched() watchedKind { return watchedWith(k.path, k.table.Values()) }

var getJob = policy.Must("bulk:get")

// watchedJobs shows bulk jobs as GET /v1/x/bulk does.
var watchedJobs = watchedKind{"x/bulk", persistence.KindJob, func(b []byte, _ *wire.View, value any) []byte {
	job, _ := json.Marshal(wire.ShowJob(value.(*inventory.Job))) // cannot fail: its numbers are finite, and its times were stored as JSON
	return append(b, job...)
}}

// watchChanges is GET /v1/x/watch (P6).
func watchChanges(r *request) error {
	if r.s.cfg.Changes == nil {
		return &routing{status: http.StatusNotFound}
	}
	t, err := r.topic()
	if err != nil {
		return err
	}
	from, err := r.watchStart()
	if err != nil {
		return err
	}
	if len(r.ctx.Response.Header.Peek(HeaderStale)) > 0 {
		return errCutOff
	}
	w := &watchStream{s: r.s, topic: t, at: from, conn: r.ctx.Conn(), requestID: r.id}
	if w.framing, w.greeting, err = r.chooseFraming(); err != nil {
		return err
	}
	// A browser cannot read the status of a refused WebSocket, so the stream carries its 410.
	if w.failure = r.s.checkHeld(t, from); w.failure != nil && !r.wantsWebSocket() {
		return w.failure
	}
	return r.s.hijack(r.ctx, r.who.Project, w.serve)
}

// watchStart is the revision after which a watch begins. An EventSource resumes by Last-Event-ID and keeps its first URL.
func (r *request) watchStart() (node.Rev, error) {
	from, given := r.arg("from")
	if from = cmp.Or(string(r.ctx.Request.Header.Peek("Last-Event-ID")), from); from == "" && !given {
		return r.s.cfg.Changes.Applied(), nil
	}
	rev, err := strconv.ParseUint(from, 10, 64)
	if err != nil {
		return 0, invalid("Invalid start of a watch (from or Last-Event-ID): wanted the revision of a watch message or of GET /v1/x/fleet, found %q.", wire.Shown(from))
	}
	return node.Rev(rev), nil
}

// topic reads what a watch asks for.
func (r *request) topic() (*topic, error) {
	fields, keep, err := r.fleetQuery("from", "kinds")
	if err != nil {
		return nil, err
	}
	if _, ok := r.arg("conductor"); ok {
		return nil, invalid("A watch cannot filter by conductor, which changes without a commit: filter GET /v1/x/fleet instead.")
	}
	if showsLiveData(fields) {
		return nil, invalid("A watch cannot show power_confirmed_at or sensor health, which change without a commit: ask GET /v1/x/fleet for them.")
	}
	known := map[string]watchedKind{"nodes": watchedWith("nodes", fields), watchedJobs.name: watchedJobs}
	for _, k := range slices.Concat(r.s.kinds, []kind{volumeConnectors, volumeTargets}) {
		w := k.watched()
		known[w.name] = w
	}
	names := wire.ParseFields(r.args("kinds"))
	if len(names) == 0 {
		names = []string{"nodes"}
	}
	t := &topic{kinds: map[persistence.Kind]watchedKind{}, keep: keep, redact: r.view.Redact, mayWrite: r.view.MayWrite}
	who := r.who
	t.keepJob = func(j *inventory.Job) bool { return getJob.Allows(who, policy.Target{Owner: j.Project}) } // A2
	for _, name := range names {
		k, ok := known[name]
		if !ok {
			return nil, invalid("Invalid kinds: wanted some of %s, found %q.", strings.Join(slices.Sorted(maps.Keys(known)), ", "), wire.Shown(name))
		}
		if err := r.authorizeWatch(k); err != nil {
			return nil, err
		}
		t.kinds[k.kind] = k
	}
	query := url.Values{}
	for _, a := range r.query {
		if a.key != "from" {
			query.Add(a.key, a.value)
		}
	}
	t.key = query.Encode() + " " + r.viewKey()
	if query.Has("parent_node") { // a name may stand for another node in the next request
		t.key += r.id
	}
	return t, nil
}

// authorizeWatch applies the rule of a kind's list. A project watches only nodes and jobs: a port enters and leaves its view with the node,
// without a change of its own.
func (r *request) authorizeWatch(k watchedKind) error {
	switch {
	case k.kind == persistence.KindNode:
		return nil // the route's rule
	case k.kind == persistence.KindJob:
		return r.require(getJob, policy.Target{Owner: r.who.Project})
	case !r.who.System:
		return refuse(node.Forbidden, "A project can watch only nodes and x/bulk, found %s: list them with the header Prefer: wait=60 instead.", k.name)
	}
	return r.require(r.s.routeAt(get, "/"+k.name).rule, policy.Target{})
}

// tellRevision sets HeaderRevision; it must come before the records are read.
func (r *request) tellRevision() node.Rev {
	if r.s.cfg.Changes == nil {
		return 0
	}
	rev := r.s.cfg.Changes.Applied()
	r.header(HeaderRevision, strconv.FormatUint(uint64(rev), 10))
	return rev
}
