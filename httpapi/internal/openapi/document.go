// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openapi

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"ferrite/node/inventory/wire"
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
	paths := map[string]Schema{}
	named := components{schemas: Schema{}, parameters: headers{}, replyHeaders: headers{}, values: knownValues(), texts: readPropertyTexts()}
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
	named.parameters["Version"] = Schema{
		"name": wire.HeaderVersion, "in": "header", "schema": wire.SchemaOf("string"), "example": latest,
		"description": "Send " + latest + " to get what this document describes. Without the header the API answers as 1.1.",
	}
	return json.Marshal(Schema{
		"openapi": "3.1.0",
		"info": Schema{
			"title": "Ferrite Bare Metal API", "version": latest, "license": Schema{"name": "Apache-2.0"},
			"description": "Ironic's API at its latest microversion, and Ferrite's own paths below /v1/x. x-since is the first microversion of an operation or field.",
		},
		"paths": paths, "security": security,
		"components": Schema{
			"schemas": named.schemas, "parameters": named.parameters, "headers": named.replyHeaders,
			"responses":       Schema{"Error": named.refusal()},
			"securitySchemes": schemes,
		},
	})
}

// components collects the parts that the operations refer to.
type components struct {
	schemas                  Schema // by title
	parameters, replyHeaders headers
	values                   map[string]Schema // see knownValues
	texts                    propertyTexts
}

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
	for _, name := range e.Headers {
		parameters = append(parameters, c.parameters.parameter(name))
	}
	op := Schema{
		"operationId": strings.ToLower(e.Method) + strings.NewReplacer("/", "_", "{", "by_", "}", "").Replace(e.Path),
		"summary":     cmp.Or(e.Summary, e.Method+" /v1"+e.Path), "tags": []string{tag}, "parameters": parameters,
		"x-since":   wire.VersionString(max(e.Since, wire.MinMinor)),
		"responses": c.responses(e),
	}
	if e.Description != "" {
		op["description"] = e.Description
	}
	if e.Body != nil {
		body := c.texts.describe(e.Path, c.refer(e.Body))
		op["requestBody"] = Schema{"content": content("", body), "required": body["required"] != nil || body["$ref"] != nil}
	}
	if e.Public {
		op["security"] = []Schema{}
	}
	return op
}

func (c components) responses(o Endpoint) Schema {
	success := Schema{"description": "Success"}
	if o.Reply != nil {
		success["content"] = content(o.Media, c.texts.describe(o.Path, c.refer(o.Reply)))
	}
	if len(o.ReplyHeaders) > 0 {
		success["headers"] = c.replyHeaders.reply(o.ReplyHeaders)
	}

	status := "2XX"
	if o.Status != 0 {
		status = strconv.Itoa(o.Status)
	}
	all := Schema{status: success, "default": Schema{"$ref": "#/components/responses/Error"}}
	if o.OtherStatus != 0 {
		all[strconv.Itoa(o.OtherStatus)] = success
	}
	if slices.Contains(o.Headers, "If-None-Match") {
		all["304"] = Schema{"description": "The answer has not changed."}
	}
	return all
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

	title, _ := s["title"].(string)
	if members, ok := s["properties"].(Schema); ok {
		members = maps.Clone(members)
		maps.Copy(members, c.values[title])
		s["properties"] = members
	} else if allowsObject(s) && s["additionalProperties"] == nil {
		s["additionalProperties"] = true // generators would make a type that allows no key
	}

	for key, value := range s {
		switch inner := value.(type) {
		case Schema:
			s[key] = c.refer(inner)
		case []Schema:
			choices := make([]Schema, len(inner))
			for i, choice := range inner {
				choices[i] = c.refer(choice)
			}
			s[key] = choices
		}
	}

	if title == "" {
		return s
	}
	c.schemas[title] = c.texts.describe(title, s)
	return Schema{"$ref": "#/components/schemas/" + title}
}

func allowsObject(s Schema) bool {
	written, _ := s["type"].([]string)
	derived, _ := s["type"].([]any)
	return s["type"] == "object" || slices.Contains(written, "object") || slices.Contains(derived, "object")
}
