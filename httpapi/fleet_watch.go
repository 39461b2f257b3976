// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/socket"
	"ferrite/httpapi/internal/watch"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// HeaderRevision in the answer to a list is a revision from which a watch misses no change of that list.
const HeaderRevision = "Ferrite-Revision"

func (k *resource[T]) watched() watch.Kind { return watch.KindOf(k.path, k.table.Values()) }

var getJob = policy.Must("bulk:get")

// watchedJobs shows bulk jobs as GET /v1/x/bulk does.
var watchedJobs = watch.Kind{Name: "x/bulk", Stored: persistence.KindJob, Fields: func(b []byte, _ *wire.View, value any) []byte {
	job, _ := json.Marshal(wire.ShowJob(value.(*inventory.Job))) // cannot fail: its numbers are finite, and its times were stored as JSON
	return append(b, job...)
}}

// watchChanges is GET /v1/x/watch (P6).
func watchChanges(r *request) error {
	t, err := r.topic()
	if err != nil {
		return err
	}
	from, err := r.watchStart()
	if err != nil {
		return err
	}
	if len(r.ctx.Response.Header.Peek(HeaderStale)) > 0 {
		return watch.ErrCutOff
	}
	conn, err := r.openSocket()
	if err != nil {
		return err
	}
	return r.s.watches.Watch(r.ctx, conn, r.who.Project, r.id, t, from, watch.Credentials{Expires: r.expires, Check: r.superviseWatch()})
}

func (r *request) wantsWebSocket() bool { return socket.Wanted(&r.ctx.Request.Header) }

// openSocket prepares the request's connection for a watch or a console.
func (r *request) openSocket() (*socket.Conn, error) {
	if r.wantsWebSocket() {
		if err := auth.CheckOrigin(r.ctx, r.base); err != nil {
			return nil, err
		}
	}
	gate := r.s.gate
	conn, err := socket.Open(r.ctx, r.id, func() time.Duration { return gate.Limits().WriteTimeout })
	if err != nil {
		r.header("Sec-WebSocket-Version", "13")
		return nil, invalid("Invalid WebSocket request: %s.", err)
	}
	return conn, nil
}

// position is the state of the conductor that watches and long polls follow.
func (s *Server) position() watch.Position {
	return watch.Position{Rev: s.cfg.Store.Applied(), Placement: s.placement(), CutOff: s.replica.Silence() > s.cfg.StaleAfter, Leaving: s.leaving.Load()}
}

// watchStart is the revision after which a watch begins. An EventSource resumes by Last-Event-ID and keeps its first URL.
func (r *request) watchStart() (node.Rev, error) {
	from, given := r.arg("from")
	if from = cmp.Or(string(r.ctx.Request.Header.Peek("Last-Event-ID")), from); from == "" && !given {
		return r.s.cfg.Store.Applied(), nil
	}
	rev, err := strconv.ParseUint(from, 10, 64)
	if err != nil {
		return 0, invalid("Invalid start of a watch (from or Last-Event-ID): wanted the revision of a watch message or of GET /v1/x/fleet, found %q.", wire.Shown(from))
	}
	return node.Rev(rev), nil
}

// topic reads what a watch asks for.
func (r *request) topic() (*watch.Topic, error) {
	fields, keep, err := r.fleetQuery("from", "kinds")
	if err != nil {
		return nil, err
	}
	if _, ok := r.arg("conductor"); ok {
		return nil, invalid("A watch cannot filter by conductor, which changes without a commit: filter GET /v1/x/fleet instead.")
	}
	if i := slices.IndexFunc(fields, func(f *wire.Field[node.Node]) bool { return f.Volatile }); i >= 0 {
		return nil, invalid("A watch cannot show %s, which changes without a commit of the node: ask GET /v1/x/fleet for it.", fields[i].Name)
	}
	if r.untracked != "" {
		return nil, invalid("A watch cannot select by %s, which changes without a commit of the node: find the nodes with GET /v1/x/fleet, and watch them by name.", r.untracked)
	}
	known := map[string]watch.Kind{"nodes": watch.KindOf("nodes", fields), watchedJobs.Name: watchedJobs}
	for _, k := range slices.Concat(r.s.kinds, []kind{volumeConnectors, volumeTargets}) {
		w := k.watched()
		known[w.Name] = w
	}
	names := wire.ParseFields(r.args("kinds"))
	if len(names) == 0 {
		names = []string{"nodes"}
	}
	t := &watch.Topic{Kinds: map[persistence.Kind]watch.Kind{}, Redact: r.view.Redact, MayWrite: r.view.MayWrite}
	if len(keep) > 0 {
		t.KeepNode = func(n *node.Node) bool { return keepsAll(keep, n) }
		t.ChangedAt = baselinesChangedAt(r.s.cfg.Baselines, r.args("selector"))
	}
	who := r.who
	t.KeepJob = func(j *inventory.Job) bool { return getJob.Allows(who, policy.Target{Owner: j.Project}) } // A2
	for _, name := range names {
		k, ok := known[name]
		if !ok {
			return nil, invalid("Invalid kinds: wanted some of %s, found %q.", strings.Join(slices.Sorted(maps.Keys(known)), ", "), wire.Shown(name))
		}
		if err := r.authorizeWatch(k); err != nil {
			return nil, err
		}
		t.Kinds[k.Stored] = k
	}
	query := url.Values{}
	for _, a := range r.query {
		if a.key != "from" {
			query.Add(a.key, a.value)
		}
	}
	t.Key = query.Encode() + " " + r.viewKey()
	if query.Has("parent_node") { // a name may stand for another node in the next request
		t.Key += r.id
	}
	return t, nil
}

// authorizeWatch applies the rule of a kind's list. Only nodes and jobs can be watched in part: a port enters and leaves a project's
// view with the node, without a change of its own.
func (r *request) authorizeWatch(k watch.Kind) error {
	rule := r.s.routeAt(get, "/"+k.Name).rule
	isFiltered := k.Stored == persistence.KindNode || k.Stored == persistence.KindJob
	switch {
	case isFiltered:
		return r.requireSome(rule)
	case rule.AllowsAll(r.who):
		return nil
	case r.who.Project != "":
		return refuse(node.Forbidden, "A project can watch only nodes and x/bulk, found %s: list them with the header Prefer: wait=60 instead.", k.Name)
	default:
		return ops.Denied(rule, r.who)
	}
}

// tellRevision sets HeaderRevision; it must come before the records are read.
func (r *request) tellRevision() node.Rev {
	rev := r.s.cfg.Store.Applied()
	r.header(HeaderRevision, strconv.FormatUint(uint64(rev), 10))
	return rev
}
