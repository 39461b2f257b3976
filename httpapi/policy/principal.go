// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"slices"
	"strings"
	"unique"
)

// Role is a level of access. Each role includes the ones below it.
type Role int

// Keystone's default roles. In a rule, None means that no role is enough.
const (
	None Role = iota
	Reader
	Member
	Manager
	Admin
)

var roleNames = []string{"-", "reader", "member", "manager", "admin"}

// String returns Keystone's name of the role, or "-" for None.
func (r Role) String() string { return roleNames[r] }

// Label returns the role's name in Ferrite's own files and commands, which call a member an operator.
func (r Role) Label() string {
	if r == Member {
		return "operator"
	}
	return r.String()
}

// RoleLabels lists what ParseRole accepts, for messages.
const RoleLabels = "reader, operator, manager or admin"

// ParseRole reads a role's label or its name in Keystone, in any case. It returns None for any other text.
func ParseRole(text string) Role {
	return Principal{Role: basicRoles[strings.ToLower(text)]}.WithRoles(text).Role
}

// Principal is an authenticated caller.
type Principal struct {
	Role    Role   // the highest one
	Service bool   // has the role "service", which is outside the order of the others
	System  bool   // the roles apply to the whole system
	Project string // else the ID of the project that they apply to; "" = they apply nowhere
	Home    Home   `json:",omitzero"` // see Elevate

	// Policy.Bind sets these.
	policy *Policy              // nil = the table applies as it is
	token  unique.Handle[Token] // zero without policy files
}

// SystemAdmin returns the principal that every rule allows.
func SystemAdmin() Principal { return Principal{Role: Admin, System: true} }

// WithRoles adds roles by their Keystone names, in any case. It ignores roles of other services.
func (p Principal) WithRoles(names ...string) Principal {
	for _, name := range names {
		name = strings.ToLower(name)
		p.Role = max(p.Role, Role(slices.Index(roleNames, name)))
		p.Service = p.Service || name == "service"
	}
	return p
}

// Unrestricted reports whether p may see and change every field of every resource.
func (p Principal) Unrestricted() bool { return p.System && p.Role == Admin && !p.UnderFiles() }

// Within returns p with no more rights than limit has.
func (p Principal) Within(limit Principal) Principal {
	most := None
	switch {
	case limit.System && !p.System:
		most = inProject[limit.Role]
	case limit.System == p.System && limit.Project == p.Project:
		most = limit.Role
	}
	p.Role, p.Service = min(p.Role, most), false
	return p
}

// inProject gives, for each role of the system scope, the highest role in a project that no rule allows more. It may be lower: a
// project's manager creates ports, and a system manager does not.
var inProject = func() (highest [Admin + 1]Role) {
	own := Target{Owner: "p", Lessee: "p"}
	for system := Reader; system <= Admin; system++ {
		highest[system] = system
		for _, rule := range Rules {
			for rule.Allows(Principal{Role: highest[system], Project: "p"}, own) && !rule.Allows(Principal{Role: system, System: true}, own) {
				highest[system]--
			}
		}
	}
	return highest
}()

// String describes roles and scope: "member of project p1".
func (p Principal) String() string {
	var roles []string
	if p.Role != None {
		roles = append(roles, p.Role.String())
	}
	if p.Service {
		roles = append(roles, "service")
	}
	if p.UnderFiles() {
		roles = append(roles, p.otherRoles()...)
	}
	switch {
	case len(roles) == 0:
		return "no role"
	case p.System && p.Role == Member && len(roles) == 1:
		return "system member (operator)"
	case p.System:
		return "system " + strings.Join(roles, " and ")
	case p.Project == "":
		return "neither system nor project scope"
	default:
		return strings.Join(roles, " and ") + " of project " + p.Project
	}
}

// otherRoles returns the roles that only policy files can give a meaning.
func (p Principal) otherRoles() []string {
	return slices.DeleteFunc(strings.Split(p.token.Value().Roles, ","), func(name string) bool {
		return name == "" || Principal{}.WithRoles(name) != Principal{}
	})
}

// ParsePersona reads ROLE@system or ROLE@PROJECT, which stands for any user with that role.
func ParsePersona(text string) (p Principal, ok bool) {
	role, scope, _ := strings.Cut(text, "@")
	p = Principal{Role: basicRoles[role], System: scope == "system"}.WithRoles(role)
	if !p.System {
		p.Project = scope
	}
	return p, scope != "" && (p.Role != None || p.Service)
}
