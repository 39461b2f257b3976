// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"slices"
	"strings"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/router"
	"ferrite/node/inventory/wire"
)

// named is a resource that GET /v1 lists, with its minimum minor.
type named struct {
	name  string
	since int
}

// others are listed in addition to the resources of Server.kinds.
var others = []named{{"nodes", 1}, {"volume", 32}, {"drivers", 1}, {"conductors", 49}, {"events", 54}, {"lookup", 22}, {"heartbeat", 22}, {"shards", 82}, {"continue_inspection", 84}}

// rootDocument is GET /; it answers any method.
func (s *Server) rootDocument(r *request) error {
	b := append(r.buffer(), `{"name":"OpenStack Ironic API","description":"Ferrite, a bare metal conductor that speaks Ironic's API.","default_version":`...)
	b = append(s.appendVersion(b, r), `,"versions":[`...)
	b = append(s.appendVersion(b, r), `]}`...)
	r.json(http.StatusOK, b)
	return nil
}

// appendVersion appends the description of v1.
func (s *Server) appendVersion(b []byte, r *request) []byte {
	b = append(b, `{"id":"v1","links":[{"href":`...)
	b = append(wire.AppendString(b, r.base+"/v1/"), `,"rel":"self"}],"status":"CURRENT","min_version":"`...)
	b = append(append(b, wire.VersionString(wire.MinMinor)...), `","version":"`...)
	return append(append(b, wire.VersionString(wire.MaxMinor)...), `"}`...)
}

// v1Document is GET /v1.
func (s *Server) v1Document(r *request) error {
	if m := r.method(); m != http.MethodGet && m != http.MethodHead {
		return &wire.Refusal{Status: http.StatusMethodNotAllowed, Text: "The method " + m + " is not allowed for /v1: wanted GET or HEAD.", Allow: "GET, HEAD"}
	}
	if r.extended() {
		r.header(headerIdempotency, s.keySupport())
	}

	b := append(r.buffer(), `{"id":"v1","links":[{"href":`...)
	b = append(wire.AppendString(b, r.base+"/v1/"), `,"rel":"self"},{"href":"https://docs.openstack.org/ironic/latest/contributor/webapi.html","rel":"describedby","type":"text/html"}],`...)
	b = append(b, `"media_types":{"base":"application/json","type":"application/vnd.openstack.ironic.v1+json"},"version":`...)
	b = s.appendVersion(b, r)
	all := slices.Clone(others)
	for _, k := range s.kinds {
		all = append(all, k.named())
	}
	for _, res := range all {
		if res.since > r.minor() {
			continue
		}
		b = append(append(append(b, `,"`...), res.name...), `":[{"href":`...)
		b = append(wire.AppendString(b, r.base+"/v1/"+res.name+"/"), `,"rel":"self"},{"href":`...)
		b = append(wire.AppendString(b, r.base+"/"+res.name+"/"), `,"rel":"bookmark"}]`...)
	}
	r.json(http.StatusOK, append(b, '}'))
	return nil
}

// openAPIDocument is /openapi.json.
func (s *Server) openAPIDocument() ([]byte, error) {
	var all []openapi.Endpoint
	for _, t := range s.routes() {
		all = append(all, openapi.Endpoint{Method: t.method, Path: t.path, Since: t.since, Public: isPublic(router.Segments(t.path)), Operation: t.described()})
	}
	return openapi.Document(all, s.auth.Name)
}

// described adds the headers that follow from a route's row to its description.
func (t *route) described() openapi.Operation {
	doc := t.doc
	if t.method == get && doc.Status == http.StatusOK && doc.Media == "" {
		doc = doc.Takes("If-None-Match").Gives("ETag")
		if !t.local && !t.asks {
			doc = doc.Takes("Prefer")
		}
	}
	if t.method == get && !t.local && doc.Media == "" {
		doc = doc.Takes(HeaderStale).Gives(HeaderStale)
	}
	if strings.Contains(t.path, "/maintenance") || t.name() == "PATCH /v1/nodes/{node}" {
		doc = doc.Takes(headerBatch, headerSelected)
	}
	if strings.HasSuffix(t.path, "/states/power") {
		doc = doc.Takes(headerBatch)
	}
	mayHarm := t.keyed && t.path != "/allocations" || t.name() == "DELETE /v1/nodes/{node}"
	if mayHarm {
		doc = doc.Takes(headerAsOf)
	}
	if t.method != get && t.versioned() != nil {
		doc = doc.Takes("If-Match")
	}
	if t.keyed {
		doc = doc.Takes("Idempotency-Key", headerRepeat).Gives("Ferrite-Idempotency", "Location")
	}

	selects := slices.Contains(doc.Query, "selector") || t.name() == "POST /v1/allocations"
	extends := selects || t.name() == "GET /v1/nodes/{node}"
	if extends && !strings.HasPrefix(t.path, "/x/") {
		doc = doc.Takes(wire.HeaderExtensions)
	}
	return doc
}
