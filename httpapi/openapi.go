// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"ferrite/httpapi/wire"
)

type schema = wire.Schema

// endpoint describes a route beyond what its row in the route table says.
type endpoint struct {
	summary     string
	status      int // of success; 0 = it varies
	query       []string
	body, reply schema // nil = none
	media       string // of the reply, "" = JSON
}

// queryTypes are the types of the query arguments that are not strings.
var queryTypes = map[string]string{
	"limit": "int", "detail": "bool", "associated": "bool", "maintenance": "bool", "retired": "bool", "sharded": "bool",
	"include_children": "bool", "reset_interfaces": "bool",
}

// routes lists the routes below a branch. One with several paths appears several times.
func (b *branch) routes() []*route {
	all := slices.Collect(maps.Values(b.methods))
	for _, c := range b.literal {
		all = append(all, c.routes()...)
	}
	if b.param != nil {
		all = append(all, b.param.routes()...)
	}
	return all
}

// openAPIDocument builds /openapi.json from the router, so it has every route, described or not.
func (s *Server) openAPIDocument() ([]byte, error) {
	described, paths, named := endpoints(), map[string]schema{}, components{}
	for _, t := range s.router.routes() {
		e, ok := described[t.method+" "+t.path]
		if !ok && (t.method == http.MethodPatch || t.method == http.MethodDelete) && len(segments(t.path)) == 1 {
			continue // such a route only reports the missing identifier
		}
		path := "/v1" + t.path
		if paths[path] == nil {
			paths[path] = schema{}
		}
		paths[path][strings.ToLower(t.method)] = named.operation(t, e)
	}
	latest := wire.VersionString(wire.MaxMinor)
	return json.Marshal(schema{
		"openapi": "3.1.0",
		"info": schema{
			"title": "Ferrite Bare Metal API", "version": latest, "license": schema{"name": "Apache-2.0"},
			"description": "Ironic's API at its latest microversion, and Ferrite's own paths below /v1/x. x-since is the first microversion of an operation or field.",
		},
		"paths": paths, "security": s.openAPISecurity(),
		"components": schema{
			"schemas": named,
			"parameters": schema{"Version": schema{
				"name": wire.HeaderVersion, "in": "header", "schema": wire.SchemaOf("string"), "example": latest,
				"description": "Send " + latest + " to get what this document describes. Without the header the API answers as 1.1.",
			}},
			"responses": schema{"Error": schema{
				"description": "The request failed. error_message holds JSON with faultstring or description.",
				"content":     named.content("", objectOf("error_message", "string")),
			}},
			"securitySchemes": schema{
				"http_basic": schema{"type": "http", "scheme": "basic"},
				"keystone":   schema{"type": "apiKey", "in": "header", "name": "X-Auth-Token"},
			},
		},
	})
}

func (s *Server) openAPISecurity() []schema {
	if !s.auth.Required {
		return []schema{}
	}
	return []schema{{s.auth.Name: []string{}}}
}

// components collects the schemas that have a title.
type components map[string]schema

func (c components) operation(t *route, e endpoint) schema {
	segs, parameters := segments(t.path), []schema{}
	tag := "ferrite"
	if segs[0] != "x" {
		tag, parameters = segs[0], append(parameters, schema{"$ref": "#/components/parameters/Version"})
	}
	for _, seg := range segs {
		if name := strings.Trim(seg, "{}"); name != seg {
			parameters = append(parameters, schema{"name": name, "in": "path", "required": true, "schema": wire.SchemaOf("string")})
		}
	}
	for _, name := range e.query {
		parameters = append(parameters, schema{"name": name, "in": "query", "schema": wire.SchemaOf(cmp.Or(queryTypes[name], "string"))})
	}
	status, success := "2XX", schema{"description": cmp.Or(http.StatusText(e.status), "Success")}
	if e.status != 0 {
		status = strconv.Itoa(e.status)
	}
	if e.reply != nil {
		success["content"] = c.content(e.media, e.reply)
	}
	op := schema{
		"operationId": strings.ToLower(t.method) + strings.NewReplacer("/", "_", "{", "by_", "}", "").Replace(t.path),
		"summary":     cmp.Or(e.summary, t.name()), "tags": []string{tag}, "parameters": parameters,
		"x-since":   wire.VersionString(max(t.since, wire.MinMinor)),
		"responses": schema{status: success, "default": schema{"$ref": "#/components/responses/Error"}},
	}
	if e.body != nil {
		op["requestBody"] = schema{"content": c.content("", e.body), "required": e.body["required"] != nil || e.body["title"] != nil}
	}
	if isPublic(segs) {
		op["security"] = []schema{}
	}
	return op
}

func (c components) content(media string, s schema) schema {
	return schema{cmp.Or(media, "application/json"): schema{"schema": c.refer(s)}}
}

// refer copies a schema and replaces its titled parts by references, so that generated clients get one type a resource.
func (c components) refer(s schema) schema {
	s = maps.Clone(s)
	for key, value := range s {
		if inner, ok := value.(schema); ok {
			s[key] = c.refer(inner)
		}
	}
	if title, ok := s["title"].(string); ok {
		c[title] = s
		return schema{"$ref": "#/components/schemas/" + title}
	}
	return s
}

// objectOf builds a schema from pairs of a name and a type. A type is a schema or a text for wire.SchemaOf; "name!" is required.
func objectOf(pairs ...any) schema {
	properties, required := schema{}, []string{}
	for pair := range slices.Chunk(pairs, 2) {
		name, must := strings.CutSuffix(pair[0].(string), "!")
		if properties[name] = pair[1]; must {
			required = append(required, name)
		}
		if kind, ok := pair[1].(string); ok {
			properties[name] = wire.SchemaOf(kind)
		}
	}
	s := schema{"type": "object", "properties": properties}
	if len(required) > 0 {
		s["required"] = required
	}
	return s
}

func arrayOf(item schema) schema { return schema{"type": "array", "items": item} }

func enumOf[S ~string](words ...S) schema { return schema{"type": "string", "enum": words} }
