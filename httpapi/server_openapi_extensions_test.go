// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
	"ferrite/httpapi/bulk"
	"ferrite/node"
)

// describesEveryKey is stricter than validation, which accepts unknown keys.
func describesEveryKey(t *testing.T, at string, s *openapi3.SchemaRef, value any) {
	t.Helper()
	require.NotNil(t, s, "%s has no schema", at)
	switch value := value.(type) {
	case map[string]any:
		for key, member := range value {
			inner := s.Value.Properties[key]
			if inner == nil {
				inner = s.Value.AdditionalProperties.Schema
			}
			describesEveryKey(t, at+"."+key, inner, member)
		}
	case []any:
		for _, item := range value {
			describesEveryKey(t, at+"[]", s.Value.Items, item)
		}
	}
}

func TestOpenAPIMatchesExtensions(t *testing.T) {
	t.Parallel()
	w := newCloud(t, func(c *httpapi.Config) {
		c.Cluster, c.Secrets, c.Jobs = &gathering{}, &keys{}, bulk.NewJobs(c.Store, node.Owner{Name: "cond-a"})
	})
	w.seed()
	w.owner.open = true
	w.owner.before = func(_ string, m node.Msg) (any, error, bool) {
		switch m.(type) {
		case node.GetSensors:
			return node.Sensors{All: []node.Sensor{{}, {Unit: "V", Value: 1.5, Known: true, Status: "ok", Limits: map[string]float64{"Upper": 2}}}}, nil, true
		case node.GetEvents:
			return node.Events{All: []node.Event{{}, {Time: sampleMade, Sensor: "Fan 1", Type: "Fan", Text: "stopped"}}}, nil, true
		}
		return nil, nil, false
	}
	w.want(202, "PUT", "/v1/nodes/rack7-u12/states/power", `{"target":"power on"}`, w.as(sysAdmin))
	doc, fill := w.openAPI(), strings.NewReplacer("{node}", sampleNode, "{job}", sampleGroup)
	for _, request := range []string{
		"GET nodes/{node}/sensors", "GET nodes/{node}/events", "GET nodes/{node}/timeline", "GET nodes/{node}/obstacles", "GET summary", "GET fleet", "GET me",
		"GET advice?node={node}&verb=provision&target=x", `POST plan {"selector":"rack7-u12","verb":"power","target":"power off"}`,
		"GET cluster", "GET cluster/owners", "GET cluster/owners/{node}", `PUT cluster/self {"state":"draining"}`,
		`POST bulk {"uuid":"{job}","selector":"rack7-u12","verb":"delete"}`, "GET bulk", "GET bulk/{job}", "GET bulk/{job}/nodes", "POST bulk/{job}/cancel",
		"GET policy/explain?verb=power", "GET secrets", "POST secrets/rotate", "POST secrets/drop", `POST nodes/{node}/release {"force":true}`,
	} {
		parts := append(strings.SplitN(request, " ", 3), "")
		template, _, _ := strings.Cut("/v1/x/"+parts[1], "?")
		op, a := doc.Paths.Value(template).GetOperation(parts[0]), w.do(parts[0], "/v1/x/"+fill.Replace(parts[1]), fill.Replace(parts[2]), w.as(sysAdmin))
		matches(t, op, a)
		if media := op.Responses.Status(a.StatusCode).Value.Content.Get("application/json"); media != nil {
			describesEveryKey(t, template, media.Schema, a.body)
		} else {
			assert.Empty(t, a.text, request)
		}
	}
}
