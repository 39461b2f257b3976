// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openapi

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"strconv"
	"strings"

	"ferrite/inventory/wire"
)

// Endpoint is a route as the document shows it.
type Endpoint struct {
	Method string
	Path   string // below /v1, with variables in braces
	Since  int    // minimum minor
	Public bool   // it needs no credentials
	Operation
}

// queryTypes are the types of the query arguments that are not strings.
var queryTypes = map[string]string{
	"limit": "int", "detail": "bool", "associated": "bool", "maintenance": "bool", "retired": "bool", "sharded": "bool",
	"include_children": "bool", "reset_interfaces": "bool",
}

// Document returns the OpenAPI document of a server, with every endpoint that is not Unlisted, described or not. The server's
// authStrategy is http_basic or keystone if callers must identify themselves.
func Document(endpoints []Endpoint, authStrategy string) ([]byte, error) {
	paths, named := map[string]Schema{}, components{}
	for _, e := range endpoints {
		if e.Unlisted {
			continue
		}
		path := "/v1" + e.Path
		if paths[path] == nil {
			paths[path] = Schema{}
		}
		paths[path][strings.ToLower(e.Method)] = named.operation(e)
	}
	security, schemes := []Schema{}, Schema{
		"http_basic": Schema{"type": "http", "scheme": "basic"},
		"keystone":   Schema{"type": "apiKey", "in": "header", "name": "X-Auth-Token"},
	}
	if schemes[authStrategy] != nil {
		security = append(security, Schema{authStrategy: []string{}})
	}
	if authStrategy == "http_basic" {
		schemes["token"] = Schema{"type": "http", "scheme": "bearer"}
		security = append(security, Schema{"token": []string{}})
	}
	latest := wire.VersionString(wire.MaxMinor)
	return json.Marshal(Schema{
		"openapi": "3.1.0",
		"info": Schema{
			"title": "Ferrite Bare Metal API", "version": latest, "license": Schema{"name": "Apache-2.0"},
			"description": "Ironic's API at its latest microversion, and Ferrite's own paths below /v1/x. x-since is the first microversion of an operation or field.",
		},
		"paths": paths, "security": security,
		"components": Schema{
			"schemas": named,
			"parameters": Schema{"Version": Schema{
				"name": wire.HeaderVersion, "in": "header", "schema": wire.SchemaOf("string"), "example": latest,
				"description": "Send " + latest + " to get what this document describes. Without the header the API answers as 1.1.",
			}},
			"responses": Schema{"Error": Schema{
				"description": "The request failed. error_message holds JSON with faultstring or description.",
				"content":     content("", Object("error_message", "string")),
			}},
			"securitySchemes": schemes,
		},
	})
}

// components collects the schemas that have a title.
type components map[string]Schema

func (c components) operation(e Endpoint) Schema {
	segs, parameters := strings.Split(e.Path, "/")[1:], []Schema{}
	tag := "ferrite"
	if segs[0] != "x" {
		tag, parameters = segs[0], append(parameters, Schema{"$ref": "#/components/parameters/Version"})
	}
	for _, seg := range segs {
		if name := strings.Trim(seg, "{}"); name != seg {
			parameters = append(parameters, Schema{"name": name, "in": "path", "required": true, "schema": wire.SchemaOf("string")})
		}
	}
	for _, name := range e.Query {
		parameters = append(parameters, Schema{"name": name, "in": "query", "schema": wire.SchemaOf(cmp.Or(queryTypes[name], "string"))})
	}
	status, success := "2XX", Schema{"description": cmp.Or(http.StatusText(e.Status), "Success")}
	if e.Status != 0 {
		status = strconv.Itoa(e.Status)
	}
	if e.Reply != nil {
		success["content"] = content(e.Media, c.refer(e.Reply))
	}
	op := Schema{
		"operationId": strings.ToLower(e.Method) + strings.NewReplacer("/", "_", "{", "by_", "}", "").Replace(e.Path),
		"summary":     cmp.Or(e.Summary, e.Method+" /v1"+e.Path), "tags": []string{tag}, "parameters": parameters,
		"x-since":   wire.VersionString(max(e.Since, wire.MinMinor)),
		"responses": Schema{status: success, "default": Schema{"$ref": "#/components/responses/Error"}},
	}
	if e.Body != nil {
		body := c.refer(e.Body)
		op["requestBody"] = Schema{"content": content("", body), "required": body["required"] != nil || body["$ref"] != nil}
	}
	if e.Public {
		op["security"] = []Schema{}
	}
	return op
}

func content(media string, s Schema) Schema {
	return Schema{cmp.Or(media, "application/json"): Schema{"schema": s}}
}

// refer copies a schema and replaces its titled parts by references, so that generated clients get one type a resource.
func (c components) refer(s Schema) Schema {
	if build, ok := s[builder].(func() Schema); ok {
		s = build()
	}
	s = maps.Clone(s)
	for key, value := range s {
		if inner, ok := value.(Schema); ok {
			s[key] = c.refer(inner)
		}
	}
	if title, ok := s["title"].(string); ok {
		c[title] = s
		return Schema{"$ref": "#/components/schemas/" + title}
	}
	return s
}
