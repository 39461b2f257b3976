// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import "strings"

// Target says which projects a resource belongs to. Ports and volumes have the target of their node.
type Target struct{ Owner, Lessee string }

// ServiceScope says where the role "service" is enough.
type ServiceScope int

// Each scope includes the ones before it.
const (
	NoService ServiceScope = iota
	SystemService
	OwnerService
)

// String returns the scope as the policy table shows it.
func (s ServiceScope) String() string { return [...]string{"-", "system", "system, owner"}[s] }

// Rule is one row of the policy.
type Rule struct {
	Name                  string // Ironic's, without "baremetal:"
	System, Owner, Lessee Role   // the least role in each position
	Service               ServiceScope
}

// leastRoles lists the least roles that the rule allows.
func (r *Rule) leastRoles() string {
	if r.System == None {
		return "a role that the configuration allows"
	}
	ways := []string{Principal{Role: r.System, System: true}.String()}
	if r.Owner != None {
		ways = append(ways, r.Owner.String()+" of the owner project")
	}
	if r.Lessee != None {
		ways = append(ways, r.Lessee.String()+" of the lessee project")
	}
	if r.Service != NoService {
		ways = append(ways, "service ("+r.Service.String()+")")
	}
	return strings.Join(ways, ", or ")
}

// rolesOfPeople is leastRoles without the role of services.
func (r *Rule) rolesOfPeople() string {
	if r.System == None {
		return r.leastRoles()
	}
	text := "the role " + Principal{Role: r.System, System: true}.String()
	switch {
	case r.Owner != None && r.Owner == r.Lessee:
		return text + ", or " + r.Owner.String() + " in the project that is the owner or lessee"
	case r.Owner != None:
		return text + ", or " + r.Owner.String() + " in the project that is the owner"
	default:
		return text
	}
}

// Position describes p's roles and how its project relates to t.
func (p Principal) Position(t Target) string {
	switch {
	case p.System || p.Project == "" || p.Role == None && !p.Service:
		return p.String()
	case p.Project == t.Owner:
		return p.String() + ", the owner"
	case p.Project == t.Lessee:
		return p.String() + ", the lessee"
	default:
		return p.String() + ", neither owner nor lessee"
	}
}

var byName = func() map[string]*Rule {
	m := make(map[string]*Rule, len(Rules))
	for i := range Rules {
		m[Rules[i].Name] = &Rules[i]
	}
	return m
}()

// Must returns the rule with a name that is written in the program. It panics if there is none.
func Must(name string) *Rule {
	r := byName[name]
	if r == nil {
		panic("policy: no rule " + name)
	}
	return r
}

// Verbs are short names of the rules that users ask about most.
var Verbs = map[string]string{
	"list": "node:list", "show": "node:get", "create": "node:create", "patch": "node:update", "delete": "node:delete",
	"power": "node:set_power_state", "provision": "node:set_provision_state", "deploy": "node:set_provision_state",
	"maintenance": "node:set_maintenance", "boot-device": "node:set_boot_device", "console": "node:get_console",
}

// Find returns the rule for one of Verbs or for a rule's name, with or without "baremetal:".
func Find(verb string) (*Rule, bool) {
	if name, ok := Verbs[verb]; ok {
		verb = name
	}
	r, ok := byName[strings.TrimPrefix(verb, "baremetal:")]
	return r, ok
}

// ForNodeField returns the rule that guards a change of a node's field.
func ForNodeField(field string) *Rule {
	switch {
	case field == "driver" || strings.HasSuffix(field, "_interface"):
		return Must("node:update:driver_interfaces")
	case field == "instance_info" || field == "instance_name":
		return Must("node:update_instance_info")
	case field == "extra":
		return Must("node:update_extra")
	case field == "maintenance":
		return Must("node:set_maintenance")
	}
	if r := byName["node:update:"+strings.TrimSuffix(field, "_reason")]; r != nil {
		return r
	}
	return Must("node:update")
}
