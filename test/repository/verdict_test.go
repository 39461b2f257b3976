// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"go/ast"
	"go/types"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// lookAtRoles counts where the API looks at a caller's role or scope, or makes a caller. None of these places decides what a rule covers.
var lookAtRoles = map[string]int{
	// A project has limits that no rule lifts (A5, A6).
	"request_limits.go": 1, "policy_resources.go": 1, "cluster_teardowns.go": 1, "internal/ops/enroll_machine.go": 1,
	"internal/ops/guards_urls.go": 3, "internal/ops/policy.go": 3, "internal/ops/quota.go": 1,
	"request_idempotency.go": 1,
	// Other services have policies of their own.
	"port_vifs.go": 3, "resource_volumes.go": 2, "internal/ops/caller.go": 2,
	// These choose between refusals, or describe the caller.
	"server_routes.go": 1, "internal/jobs/send.go": 1, "auth_me.go": 4, "console_vnc.go": 2, "auth_company.go": 1,
	// Public routes have no rule.
	"auth.go": 1,
}

var roleOrScope = regexp.MustCompile(`(?i)\b(who|principal|rule)\.(System|Role|Service|Owner|Lessee)$|^policy\.(SystemAdmin|ParsePersona)$`)

// A1. A decision by role or scope would ignore a site's policy files.
func TestEveryVerdictComesFromThePolicy(t *testing.T) {
	packages, err := ourPackages()
	require.NoError(t, err)

	found := map[string]int{}
	for pkg, files := range packages {
		makesCallers := pkg == "httpapi/internal/auth" || strings.HasPrefix(pkg, "httpapi/policy")
		for _, f := range files {
			name, inAPI := strings.CutPrefix(f.name, "httpapi/")
			if !inAPI || makesCallers || f.test {
				continue
			}
			for n := range ast.Preorder(f.ast) {
				if e, ok := n.(*ast.SelectorExpr); ok && roleOrScope.MatchString(types.ExprString(e)) {
					found[name]++
				}
			}
		}
	}
	assert.Equal(t, lookAtRoles, found, "ask a rule's Allows, AllowsSome or AllowsAll")
}

// A1.
func TestOnlyTheVerdictAppliesRowsAndOverrides(t *testing.T) {
	packages, err := ourPackages()
	require.NoError(t, err)

	appliers := map[string]bool{}
	for _, f := range packages["httpapi/policy"] {
		function := ""
		for n := range ast.Preorder(f.ast) {
			switch n := n.(type) {
			case *ast.FuncDecl:
				function = n.Name.Name
			case *ast.CallExpr:
				called := types.ExprString(n.Fun)
				if strings.HasSuffix(called, ".grants") || strings.HasSuffix(called, ".allows") {
					appliers[function] = true
				}
			}
		}
	}
	assert.Equal(t, map[string]bool{"verdictInScope": true, "follow": true, "withholds": true}, appliers, "the last two make an override")
}
