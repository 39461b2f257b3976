// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openapi_test

import (
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/internal/openapi"
)

// at returns the JSON that a document has below some keys.
func at(t *testing.T, doc []byte, keys ...string) string {
	t.Helper()
	for _, key := range keys {
		var members map[string]json.RawMessage
		require.NoError(t, json.Unmarshal(doc, &members), key)
		doc = members[key]
	}
	return string(doc)
}

func TestDocumentListsEndpoints(t *testing.T) {
	doc, err := openapi.Document([]openapi.Endpoint{
		{Method: http.MethodGet, Path: "/x/things/{thing}", Operation: openapi.Stream("Read", "text/plain", "limit").Explained("It streams.")},
		{Method: http.MethodPost, Path: "/things", Since: 22, Public: true},
		{Method: http.MethodDelete, Path: "/things", Operation: openapi.Operation{Unlisted: true}},
	}, "keystone")
	require.NoError(t, err)
	assert.JSONEq(t, `[{"keystone":[]}]`, at(t, doc, "security"))
	assert.JSONEq(t, `[{"name":"thing","in":"path","required":true,"schema":{"type":"string"}},{"name":"limit","in":"query","schema":{"type":"integer"}}]`,
		at(t, doc, "paths", "/v1/x/things/{thing}", "get", "parameters"))
	assert.JSONEq(t, `"It streams."`, at(t, doc, "paths", "/v1/x/things/{thing}", "get", "description"))
	assert.JSONEq(t, `{"text/plain":{"schema":{}}}`, at(t, doc, "paths", "/v1/x/things/{thing}", "get", "responses", "200", "content"))
	assert.JSONEq(t, `{"post":{"operationId":"post_things","summary":"POST /v1/things","tags":["things"],"x-since":"1.22","security":[],
		"parameters":[{"$ref":"#/components/parameters/Version"}],
		"responses":{"2XX":{"description":"Success"},"default":{"$ref":"#/components/responses/Error"}}}}`, at(t, doc, "paths", "/v1/things"))
}

func TestTitledSchemasBecomeComponents(t *testing.T) {
	type thing struct {
		Made time.Time `json:"made"`
	}
	endpoints := []openapi.Endpoint{{Method: http.MethodGet, Path: "/things", Operation: openapi.OK("List", openapi.Array(openapi.For[thing]("Thing")))}}
	for range 2 { // the first document must leave the description as it was
		doc, err := openapi.Document(endpoints, "noauth")
		require.NoError(t, err)
		assert.JSONEq(t, `[]`, at(t, doc, "security"))
		assert.JSONEq(t, `{"type":"array","items":{"$ref":"#/components/schemas/Thing"}}`,
			at(t, doc, "paths", "/v1/things", "get", "responses", "200", "content", "application/json", "schema"))
		assert.JSONEq(t, `{"title":"Thing","type":"object","required":["made"],"properties":{"made":{"type":"string","format":"date-time"}}}`,
			at(t, doc, "components", "schemas", "Thing"))
	}
}

func TestOnlyTheDocumentBuildsALazySchema(t *testing.T) {
	built := 0
	body := openapi.Lazy(func() openapi.Schema { built++; return openapi.Titled("Thing", openapi.Object()) })
	endpoints := []openapi.Endpoint{{Method: http.MethodPost, Path: "/things", Operation: openapi.Accepted("Create", body)}}
	assert.Zero(t, built)
	doc, err := openapi.Document(endpoints, "keystone")
	require.NoError(t, err)
	assert.JSONEq(t, `{"required":true,"content":{"application/json":{"schema":{"$ref":"#/components/schemas/Thing"}}}}`,
		at(t, doc, "paths", "/v1/things", "post", "requestBody"))
	assert.JSONEq(t, `[{"keystone":[]}]`, at(t, doc, "security"))
}
