// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

var updateDocs = flag.Bool("update", false, "rewrite docs/reference/endpoints.md")

func (w *world) openAPI() *openapi3.T {
	w.t.Helper()
	doc, err := openapi3.NewLoader().LoadFromData([]byte(w.want(200, "GET", "/openapi.json", "").text))
	require.NoError(w.t, err)
	return doc
}

func TestOpenAPIIsValid(t *testing.T) {
	w, _ := withChassis(t)
	doc := w.openAPI()
	assert.Equal(t, "3.1.0", doc.OpenAPI)
	require.NoError(t, doc.Validate(t.Context()))

	for name, header := range doc.Components.Parameters {
		assert.NotEmpty(t, header.Value.Description, name)
	}
	for name, header := range doc.Components.Headers {
		assert.NotEmpty(t, header.Value.Description, name)
	}
}

// scenarioPath fills a path's variables with the records of scenario.
func scenarioPath(template string) string {
	known := strings.NewReplacer("{node}", "n1", "{port}", samplePort, "{event}", sampleEvent, "{driver}", "ipmi", "{conductor}", "cond-a",
		"{name}", "led@system", "{field}", "name", "{trait}", "CUSTOM_GOLD", "{device}", "cdrom")
	return regexp.MustCompile(`{\w+}`).ReplaceAllString(known.Replace(template), sampleGroup)
}

// matches checks a successful answer against its operation.
func matches(t *testing.T, op *openapi3.Operation, a answer) {
	t.Helper()
	described := op.Responses.Status(a.StatusCode)
	require.NotNil(t, described, "%s answers %d %s", op.OperationID, a.StatusCode, a.text)
	if media := described.Value.Content.Get("application/json"); media != nil {
		assert.NoError(t, media.Schema.Value.VisitJSON(a.body), op.OperationID)
	}
}

func TestOpenAPIMatchesReads(t *testing.T) {
	w := scenario(t, node.Manageable)
	checked := 0
	for template, item := range w.openAPI().Paths.Map() {
		if item.Get == nil || template == "/v1/x/watch" { // a watch never ends
			continue
		}
		path := scenarioPath(template)
		if a := w.do("GET", path, ""); a.StatusCode < 300 {
			matches(t, item.Get, a)
			checked++
		}
		for _, p := range item.Get.Parameters {
			if p.Value.In == "query" {
				assert.NotContains(t, w.do("GET", path+"?"+p.Value.Name+"=1", "", "Ferrite-Extensions: 1").text, "Unexpected arguments", template)
			}
		}
	}
	assert.GreaterOrEqual(t, checked, 60)
}

func TestOpenAPIMatchesWrites(t *testing.T) {
	w := scenario(t, node.Manageable)
	doc := w.openAPI()
	for _, request := range []string{
		`POST /v1/nodes {"driver":"fake-hardware","automated_clean":null}`,
		`PATCH /v1/nodes/{node} [{"op":"add","path":"/extra/a","value":1}]`,
		`POST /v1/ports {"node_ident":"n1","address":"02:00:00:00:00:01"}`,
		`PATCH /v1/runbooks/{runbook} [{"op":"remove","path":"/extra"}]`,
		`PUT /v1/nodes/{node}/states/power {"target":"power on","timeout":5}`,
		`PUT /v1/nodes/{node}/states/provision {"target":"clean","clean_steps":[{"interface":"bios","step":"factory_reset"}]}`,
		`PUT /v1/nodes/{node}/states/raid {"logical_disks":[{"raid_level":"1","size_gb":"MAX"}]}`,
		`PUT /v1/nodes/{node}/states/secure_boot {"target":true}`,
		`PUT /v1/nodes/{node}/management/boot_device {"boot_device":"pxe"}`,
		`PUT /v1/nodes/{node}/management/indicators/{name} {"state":"off"}`,
		`POST /v1/nodes/{node}/vmedia {"device_type":"cdrom","image_url":"http://images.example/a.iso"}`,
		`POST /v1/nodes/{node}/vifs {"id":"blue"}`,
		`PUT /v1/nodes/{node}/traits {"traits":[]}`,
		`PUT /v1/nodes/{node}/maintenance {"reason":null}`,
	} {
		parts := strings.SplitN(request, " ", 3)
		op := doc.Paths.Value(parts[1]).GetOperation(parts[0])
		var body any
		require.NoError(t, json.Unmarshal([]byte(parts[2]), &body))
		described := op.RequestBody.Value.Content.Get("application/json").Schema.Value
		require.NoError(t, described.VisitJSON(body), request)
		require.Error(t, described.VisitJSON([]any{7.0}), request)
		matches(t, op, w.do(parts[0], scenarioPath(parts[1]), parts[2]))
	}
}

const endpointsIntro = `# API: what works, and what is ours

Every route that a conductor serves. ` + "`make golden` makes this page from `/openapi.json`" + `, the OpenAPI 3.1 document that each conductor
builds from its tables of routes and fields and serves without a login. [fields.md](fields.md) lists the fields, and [AUTOMATE.md](../guides/AUTOMATE.md) says
where behaviour differs from Ironic's.
`

func TestEndpointsPage(t *testing.T) {
	w, _ := withChassis(t)
	paths := w.openAPI().Paths.Map()
	var ironic, ours strings.Builder
	for _, path := range slices.Sorted(maps.Keys(paths)) {
		for _, method := range []string{"GET", "POST", "PUT", "PATCH", "DELETE"} {
			op := paths[path].GetOperation(method)
			if op == nil {
				continue
			}
			statuses := slices.DeleteFunc(slices.Sorted(maps.Keys(op.Responses.Map())), func(s string) bool { return s[0] != '2' })
			row := fmt.Sprintf("| `%s %s` | %s | %s |", method, path, op.Summary, strings.Join(statuses, ", "))
			if strings.HasPrefix(path, "/v1/x/") {
				fmt.Fprintln(&ours, row)
			} else {
				fmt.Fprintln(&ironic, row, op.Extensions["x-since"], "|")
			}
		}
	}
	page := endpointsIntro + "\n## Ours\n\nNo microversion changes these routes.\n\n| request | purpose | status |\n|---|---|---|\n" + ours.String() +
		"\n## Ironic's\n\n| request | purpose | status | since |\n|---|---|---|---|\n" + ironic.String()
	const file = "../docs/reference/endpoints.md"
	if *updateDocs {
		require.NoError(t, os.WriteFile(file, []byte(page), 0o600))
	}
	have, err := os.ReadFile(file)
	require.NoError(t, err)
	if string(have) != page {
		t.Errorf("%s differs from the routes: run go test ./httpapi -run EndpointsPage -update", file)
	}
}
