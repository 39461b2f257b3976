// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"maps"
	"slices"
	"strings"
)

// prefix begins the name of an action in a policy file, and stepPrefix that of an action which runs a step.
const (
	prefix     = "baremetal:"
	stepPrefix = "step:execute:"
)

const elevatedService = "role:service and project_name:%(config.service_project_name)s"

// aliases are the rules that are no actions. All but the last are Ironic's, for others to refer to.
var aliases = map[string]string{
	"admin_api":             "role:admin or role:administrator",
	"public_api":            "is_public_api:True",
	"show_password":         "!",
	"show_instance_secrets": "!",
	"service_role":          elevatedService,
	"is_member":             "(project_domain_id:default or project_domain_id:None) and (project_name:demo or project_name:baremetal)",
	"is_observer":           "rule:is_member and (role:observer or role:baremetal_observer)",
	"is_admin":              "rule:admin_api or (rule:is_member and role:baremetal_admin)",
	"is_node_owner":         "project_id:%(node.owner)s",
	"is_node_lessee":        "project_id:%(node.lessee)s",
	"is_allocation_owner":   "project_id:%(allocation.owner)s",
	OperatorRule:            "system_scope:all or " + elevatedService,
}

// agentActions are those of the routes that need no credentials.
var agentActions = []string{"node:ipa_heartbeat", "driver:ipa_lookup", "driver:ipa_continue_inspection"}

// ironicDefaults returns the rule of each of Ironic's actions. Most are rows of the table. The others have no row, or share one.
func ironicDefaults() map[string]string {
	systemReader := (&Rule{System: Reader, Service: SystemService}).expression()
	systemMember := (&Rule{System: Member}).expression()

	texts := map[string]string{}
	for _, r := range Rules {
		switch {
		case isOwn(r.Name):
		case isList(r.Name):
			texts[r.Name] = anyRole(Reader, true)
			texts[r.Name+"_all"] = systemReader
		default:
			texts[r.Name] = r.expression()
		}
	}
	for _, action := range agentActions {
		texts[action] = ""
	}

	maps.Copy(texts, map[string]string{
		"node:get:filter_threshold":     systemReader,
		"node:create":                   anyRole(Admin, true) + " and system_scope:all",
		"node:create:self_owned_node":   anyRole(Admin, true),
		"node:delete":                   "role:admin and system_scope:all",
		"node:delete:self_owned_node":   "role:admin and project_id:%(node.owner)s",
		"volume:view_target_properties": systemReader + " or role:admin",
		"allocation:create":             anyRole(Member, false) + " or rule:service_role",
		"allocation:create_restricted":  systemMember,
		"allocation:create_pre_rbac":    "rule:is_member and role:baremetal_admin or is_admin_project:True and role:admin",
		"runbook:create":                systemMember + " or " + anyRole(Manager, true),
		"inspection_rule:list_all":      systemReader, // Ironic never asks it
	})
	return texts
}

// expression returns a row in the language of policy files.
func (r *Rule) expression() string {
	ways := []string{anyRole(r.System, r.Service >= SystemService) + " and system_scope:all"}
	if r.System <= Member {
		ways = append(ways, "rule:service_role")
	}
	if r.Owner != None {
		ways = append(ways, anyRole(r.Owner, r.Service >= OwnerService)+" and project_id:%("+resourceOf(r.Name)+".owner)s")
	}
	if r.Lessee != None {
		ways = append(ways, anyRole(r.Lessee, false)+" and project_id:%(node.lessee)s")
	}
	return strings.Join(ways, " or ")
}

func anyRole(least Role, service bool) string {
	names := slices.Clone(roleNames[least:])
	if service {
		names = append(names, "service")
	}
	return "(role:" + strings.Join(names, " or role:") + ")"
}

func isList(action string) bool {
	_, verb, _ := strings.Cut(action, ":")
	return verb == "list" || verb == "list_all"
}

// resourceOf returns the kind of resource whose projects Ironic shows to an action's rule; "" = none.
func resourceOf(action string) string {
	kind, verb, _ := strings.Cut(action, ":")
	if isList(action) || verb == "view_target_properties" {
		return ""
	}

	switch kind {
	case "port", "portgroup", "volume", "step":
		return "node"
	case "node", "allocation", "runbook":
		if !strings.HasPrefix(verb, "create") {
			return kind
		}
	}
	return ""
}

// needsSystemScope reports whether enforce_scope keeps projects from one of Ironic's actions, whatever its rule says.
func needsSystemScope(action string) bool {
	kind, _, _ := strings.Cut(action, ":")
	return slices.Contains([]string{"chassis", "driver", "events"}, kind) || action == "node:update_owner_provisioned"
}
