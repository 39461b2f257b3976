// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package keystone

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"pgregory.net/rapid"

	"ferrite/internal/openstack"
)

func TestAccessRulesAllowOnlyTheirCalls(t *testing.T) {
	for _, c := range []struct {
		pattern          string
		allowed, refused []string
	}{
		{"/v1/nodes", []string{"/v1/nodes", "/v1/nodes/", "//v1/nodes"}, []string{"/v1/nodes/n1", "/nodes", "/v1/nodesx", "/x/v1/nodes"}},
		{"/v1/nodes/", []string{"/v1/nodes", "/v1/nodes/"}, []string{"/v1/nodes/n1"}},
		{"/v1/nodes/*", []string{"/v1/nodes/n1", "/v1/nodes/detail"}, []string{"/v1/nodes/", "/v1/nodes/n1/states"}},
		{"/v1/nodes/{node}/states", []string{"/v1/nodes/n1/states"}, []string{"/v1/nodes//states", "/v1/nodes/n1%2Fstates", "/v1/nodes/a/b/states"}},
		{"/v1/nodes/r7*", []string{"/v1/nodes/r7n1"}, []string{"/v1/nodes/r7", "/v1/nodes/r8n1"}},
		{"/v1/nodes/*/**", []string{"/v1/nodes/n1/vifs/v1"}, []string{"/v1/nodes/n1", "/v1/nodes/n1/"}},
		{"/**", []string{"/v1/x/me"}, []string{"/" + strings.Repeat("a", maxRuledPath)}},
		{"/v1/n.des", []string{"/v1/n.des"}, []string{"/v1/nodes"}},
		{"/v1/{nodes", nil, []string{"/v1/nodes", "/v1/{nodes"}},
	} {
		rules := newAccessRules([]openstack.AccessRule{{Service: "compute", Method: "GET", Path: "/**"}, {Service: serviceType, Method: "GET", Path: c.pattern}})
		for _, path := range c.allowed {
			assert.True(t, rules.Allow("GET", path), "%s allows %s", c.pattern, path)
			assert.False(t, rules.Allow("DELETE", path), "%s allows one method", c.pattern)
		}
		for _, path := range c.refused {
			assert.False(t, rules.Allow("GET", path), "%s refuses %s", c.pattern, path)
		}
	}
	assert.True(t, newAccessRules(nil).Allow("GET", "/v1/nodes"))
	assert.False(t, newAccessRules([]openstack.AccessRule{}).Allow("GET", "/v1/nodes"))
}

func TestPatternsMatchAsTheirRegularExpressions(t *testing.T) {
	translate := strings.NewReplacer("**", ".*", "*", "[^/]+", "{x}", "[^/]+")
	rapid.Check(t, func(t *rapid.T) {
		pattern := strings.Join(rapid.SliceOfN(rapid.SampledFrom([]string{"a", "b", "/", "*", "**", "{x}"}), 0, 5).Draw(t, "pattern"), "")
		expression := regexp.MustCompile("^" + translate.Replace(pattern) + "$")
		for _, path := range rapid.SliceOfN(rapid.StringMatching("[ab/]{0,6}"), 20, 20).Draw(t, "paths") {
			assert.Equal(t, expression.MatchString(path), matches(pattern, path), path)
		}
	})
}
