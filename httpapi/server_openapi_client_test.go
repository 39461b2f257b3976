// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	sdk "ferrite/client"
)

// oneSided has the members that only the client or only the document may have, with the reasons.
var oneSided = map[string]string{
	"Cluster.formats.held_up_by": "the name is promised, but no conductor fills it",
	"Allocation.selector":        "only requests have it",
	"Job.allow_mixed_models":     "only requests have it",
	"Job.confirm_active":         "only requests have it",
	"FirmwareVersion.refusals":   "with a slice, the released type would no longer be comparable",
	"Deployed.image":             "the command plans its waves with it",
	"Deployment.assume_drive":    "the command plans its waves with it",
	"Deployment.skip_installed":  "for jobs, whose arguments are a map",
}

func TestTheClientsTypesMatchOpenAPI(t *testing.T) {
	t.Parallel()
	w, _ := withChassis(t)
	doc := w.openAPI()
	operation := func(method, path string) *openapi3.Operation {
		if item := doc.Paths.Find(path); item != nil {
			return item.GetOperation(method)
		}
		t.Fatalf("the document lacks %s", path)
		return nil
	}
	request := func(path string) *openapi3.SchemaRef {
		return operation("POST", path).RequestBody.Value.Content.Get("application/json").Schema
	}
	answer := func(method, path string) *openapi3.SchemaRef {
		all := operation(method, path).Responses
		return cmp.Or(all.Status(200), all.Status(201), all.Status(202)).Value.Content.Get("application/json").Schema
	}
	entry := func(path, list string) *openapi3.SchemaRef {
		if s := answer("GET", path).Value.Properties[list]; s != nil {
			return s.Value.Items
		}
		return nil
	}

	ironic := typeCheck{t: t} // of Ironic's records, the client has a selection
	ironic.compare(sdk.Allocation{}, answer("GET", "/v1/allocations/{allocation}"))
	ironic.compare(sdk.Node{}, answer("GET", "/v1/nodes/{node}"))
	ironic.compare(sdk.Port{}, answer("GET", "/v1/ports/{port}"))
	ironic.compare(sdk.Driver{}, answer("GET", "/v1/drivers/{driver}"))
	ironic.compare(sdk.Conductor{}, answer("GET", "/v1/conductors/{conductor}"))

	own := typeCheck{t: t, complete: true}
	own.compare(sdk.Explanation{}, answer("GET", "/v1/x/policy/explain"))
	own.compare(sdk.Policy{}, answer("GET", "/v1/x/policy"))
	own.compare(sdk.KeyStatus{}, answer("GET", "/v1/x/secrets"))
	own.compare(sdk.Baseline{}, answer("GET", "/v1/x/baselines/{baseline}"))
	own.compare(sdk.CapturedBaseline{}, answer("GET", "/v1/x/nodes/{node}/baseline"))
	own.compare(sdk.DriftReport{}, answer("GET", "/v1/x/drift"))
	own.compare(sdk.Cluster{}, answer("GET", "/v1/x/cluster"))
	own.compare(sdk.Owners{}, answer("GET", "/v1/x/cluster/owners"))
	own.compare(sdk.NodeOwner{}, answer("GET", "/v1/x/cluster/owners/{node}"))
	own.compare(sdk.JoinToken{}, answer("POST", "/v1/x/cluster/tokens"))
	own.compare(sdk.ImageList{}, answer("GET", "/v1/x/images"))
	own.compare(sdk.Deployed{}, answer("POST", "/v1/x/nodes/{node}/deploy"))
	own.compare(sdk.Doubt{}, answer("GET", "/v1/x/doubt"))
	own.compare(sdk.Hardware{}, answer("GET", "/v1/x/nodes/{node}/hardware"))
	own.compare(sdk.FirmwareReport{}, answer("GET", "/v1/x/firmware"))
	own.compare(sdk.Job{}, answer("GET", "/v1/x/bulk/{job}"))
	own.compare(sdk.JobNode{}, entry("/v1/x/bulk/{job}/nodes", "nodes"))
	own.compare(sdk.Obstacles{}, answer("GET", "/v1/x/nodes/{node}/obstacles"))
	own.compare(sdk.Person{}, entry("/v1/x/people", "people"))
	own.compare(sdk.Blocks{}, answer("GET", "/v1/x/blocks"))
	own.compare(sdk.BlockChange{}, answer("POST", "/v1/x/blocks"))
	own.compare(sdk.Plan{}, answer("POST", "/v1/x/plan"))
	own.compare(sdk.ProblemReport{}, answer("GET", "/v1/x/problems"))
	own.compare(sdk.RamdiskLogList{}, answer("GET", "/v1/x/nodes/{node}/logs"))
	own.compare(sdk.RamdiskLogFile{}, entry("/v1/x/nodes/{node}/logs/{log}", "files"))
	own.compare(sdk.Released{}, answer("POST", "/v1/x/nodes/{node}/release"))
	own.compare(sdk.Sensor{}, entry("/v1/x/nodes/{node}/sensors", "sensors"))
	own.compare(sdk.Event{}, entry("/v1/x/nodes/{node}/events", "events"))
	own.compare(sdk.TimelineEvent{}, entry("/v1/x/nodes/{node}/timeline", "events"))
	own.compare(sdk.TeardownLimit{}, answer("GET", "/v1/x/teardown-limit"))
	own.compare(sdk.APIToken{}, answer("POST", "/v1/x/tokens"))
	own.compare(sdk.UserFile{}, entry("/v1/x/user-files", "files"))
	own.compare(sdk.Deployment{}, request("/v1/x/nodes/{node}/deploy"))
	own.compare(sdk.Image{}, request("/v1/x/images"))
	own.compare(sdk.JobRequest{}, request("/v1/x/bulk"))
	own.compare(sdk.NewToken{}, request("/v1/x/tokens"))
	own.compare(sdk.ProblemChoice{}, request("/v1/x/problems/acknowledge"))
	own.compare(sdk.Allowance{}, request("/v1/x/teardown-limit/lift"))
}

// typeCheck compares Go types with schemas.
type typeCheck struct {
	t        *testing.T
	complete bool // each member of a schema needs a field
}

func (c typeCheck) compare(value any, s *openapi3.SchemaRef) {
	c.walk(reflect.TypeOf(value).Name(), reflect.TypeOf(value), s)
}

func (c typeCheck) walk(at string, goType reflect.Type, s *openapi3.SchemaRef) {
	if s == nil {
		c.t.Errorf("the document lacks %s", at)
		return
	}
	if goType.Kind() == reflect.Pointer {
		goType = goType.Elem()
	}

	kind := jsonKind(goType)
	switch {
	case kind == "" || s.Value.Type == nil: // one side takes anything
	case !s.Value.Type.Includes(kind):
		c.t.Errorf("%s is %s in the client, and %v in the document", at, kind, *s.Value.Type)
	case kind == "array":
		c.walk(at, goType.Elem(), s.Value.Items)
	case goType.Kind() == reflect.Map && s.Value.AdditionalProperties.Schema != nil:
		c.walk(at, goType.Elem(), s.Value.AdditionalProperties.Schema)
	case goType.Kind() == reflect.Struct && kind == "object":
		c.walkFields(cmp.Or(goType.Name(), at), goType, s.Value.Properties)
	}
}

func (c typeCheck) walkFields(at string, goType reflect.Type, members openapi3.Schemas) {
	has := map[string]bool{}
	for _, field := range reflect.VisibleFields(goType) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "-" || field.Anonymous || !field.IsExported() {
			continue
		}

		name = cmp.Or(name, strings.ToLower(field.Name))
		has[name] = true
		if members[name] != nil || oneSided[at+"."+name] == "" {
			c.walk(at+"."+name, field.Type, members[name])
		}
	}

	for name, member := range members {
		if c.complete && !has[name] && oneSided[at+"."+name] == "" {
			c.t.Errorf("the client lacks %s.%s of type %v", at, name, member.Value.Type.Slice())
		}
	}
}

// jsonKind returns the type of JSON that a Go type takes; "" = any.
func jsonKind(goType reflect.Type) string {
	switch reflect.New(goType).Interface().(type) {
	case *json.RawMessage:
		return ""
	case encoding.TextUnmarshaler, *[]byte:
		return "string"
	}

	if zero := reflect.Zero(goType); zero.CanInt() || zero.CanUint() {
		return "integer"
	}
	return map[reflect.Kind]string{
		reflect.Bool: "boolean", reflect.String: "string", reflect.Float64: "number",
		reflect.Slice: "array", reflect.Map: "object", reflect.Struct: "object",
	}[goType.Kind()]
}
