// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

var pathVariable = regexp.MustCompile(`\{\w+\}`)

// sweep sends a user's request to every route whose name matches, with id for each variable.
func (c *cloud) sweep(user, match, id string, check func(route string, a answer)) {
	sent, wanted := 0, regexp.MustCompile(match)
	for route := range c.api.RouteRules() {
		if !wanted.MatchString(route) || route == "GET /v1/x/watch" { // a stream has no end to read to
			continue
		}
		method, path, _ := strings.Cut(pathVariable.ReplaceAllString(route, id), " ")
		body := map[string]string{"PATCH": setField("extra/a", "1"), "PUT": `{"traits":[]}`}[method]
		if strings.HasSuffix(route, "{trait}") {
			path = strings.TrimSuffix(path, id) + "CUSTOM_A"
		}
		check(route, c.do(method, path, body, c.as(user)))
		sent++
	}
	assert.Greater(c.t, sent, 30)
}

// A1.
func TestPolicyRouteWithoutARuleIsForAdmins(t *testing.T) {
	api := newCloud(t).api
	assert.Equal(t, "default", api.RuleOf("GET", "/nodes/{node}/firmware/{component}"), "an item does not inherit the rule of its collection")
	assert.Equal(t, "default", api.RuleOf("GET", "/x/bulk/detail"))
	assert.Equal(t, "default", api.RuleOf("GET", "/nodes/{node}/new"))
	assert.Equal(t, "default", api.RuleOf("PUT", "/nodes/{node}/bios"))
	assert.Equal(t, "default", api.RuleOf("GET", "/x/new/{id}"))
}

func TestPolicyEveryRouteHasARule(t *testing.T) {
	for route, rule := range newCloud(t).api.RouteRules() {
		assert.NotEqual(t, "default", rule, "%s needs a rule in its row", route)
	}
}

func TestPolicyWithoutARoleNoRouteAnswers(t *testing.T) {
	c := newCloud(t)
	for _, user := range []string{"unscoped", "guest@blue", "guest@system"} {
		c.sweep(user, "", sharedID, func(route string, a answer) {
			if a.StatusCode != 404 || !strings.Contains(route, "{node}") {
				assert.Equal(t, 403, a.StatusCode, "%s: %s", user, route)
			}
		})
	}
}

func TestPolicyReadersChangeNothing(t *testing.T) {
	c := newCloud(t)
	before := c.store.Applied()
	for _, user := range []string{"reader@system", "reader@blue", "reader@green"} {
		c.sweep(user, "^(P|DELETE)", sharedID, func(route string, a answer) {
			switch route {
			case "DELETE /v1/nodes/{node}/allocation": // the node has none; see TestKeystoneWithTheCLI
			case "POST /v1/x/tokens", "DELETE /v1/x/tokens/{token}": // a reader may have tokens that read, but Keystone has its own
				assert.Contains(t, a.text, "application credential", "%s: %s", user, route)
			default:
				assert.Equal(t, 403, a.StatusCode, "%s: %s", user, route)
			}
		})
	}
	assert.Equal(t, before, c.store.Applied())
}

// A2.
func TestPolicyForeignResourcesLookLikeMissingOnes(t *testing.T) {
	c := newCloud(t)
	before := c.store.Applied()
	for foreign, missing := range map[string]string{privateID: "cccccccc-0000-4000-8000-000000000003", "private": "nonesuch"} {
		want := map[string]string{}
		c.sweep("admin@blue", `\{`, missing, func(route string, a answer) { want[route] = a.Status + strings.ReplaceAll(a.text, missing, foreign) })
		c.sweep("admin@blue", `\{`, foreign, func(route string, a answer) { assert.Equal(t, want[route], a.Status+a.text, route) })
	}
	assert.Equal(t, before, c.store.Applied())
}

func TestPolicyNoRouteShowsALesseeTooMuch(t *testing.T) {
	c := newCloud(t)
	c.makePrivateAChild()
	hidden := regexp.MustCompile(privateID + `|private|red-id|\.internal`)
	shown := func(user string) (routes []string) {
		c.sweep(user, "^GET", sharedID, func(route string, a answer) {
			if hidden.MatchString(a.text) {
				routes = append(routes, route)
			}
		})
		return routes
	}
	all := shown(sysAdmin) // first, so that any cache holds the whole answers
	assert.Greater(t, len(all), 10)
	assert.Empty(t, shown("manager@green"))
	assert.ElementsMatch(t, all, shown(sysAdmin))
}
