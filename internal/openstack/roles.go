// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"fmt"
	"slices"
	"strings"
)

// The roles that the services' default policies ask of Ferrite. Neither implies the other.
const (
	RoleAdmin   = "admin"
	RoleService = "service"
)

var adminAndService = []string{RoleAdmin, RoleService}

// Has reports whether the token has a role. Policies ignore case.
func (t Token) Has(role string) bool {
	return slices.ContainsFunc(t.Roles, func(r string) bool { return strings.EqualFold(r, role) })
}

// Lacks returns the roles that a service asks for and the token does not have.
func (t Token) Lacks(k Kind) []string { return slices.DeleteFunc(slices.Clone(k.Roles), t.Has) }

// RoleList names the token's roles for a message.
func (t Token) RoleList() string {
	if len(t.Roles) == 0 {
		return "none"
	}
	return strings.Join(slices.Sorted(slices.Values(t.Roles)), ", ")
}

// afterForbidden returns the next step when a service has answered the token with 403; "" = none is known.
func (t Token) afterForbidden(k Kind) string {
	switch lacks := t.Lacks(k); {
	case t.UserID == "", k.Roles == nil:
		return ""
	case t.System:
		return fmt.Sprintf("%s accepts only tokens of a project by default: set %s.project_name instead of system_scope", k.Name, k.Section)
	case len(lacks) > 0:
		return fmt.Sprintf("give user %s of [%s] the role %s in project %s", t.User, k.Section, strings.Join(lacks, " and the role "), t.Project)
	}
	return fmt.Sprintf("user %s of [%s] has the roles that the default policy asks for, so check the policy and the log of %s", t.User, k.Section, k.Name)
}
