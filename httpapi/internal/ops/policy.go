// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"slices"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// Require returns a 403 unless the rule allows the caller to act on t.
func (c Caller) Require(rule *policy.Rule, t policy.Target) error {
	if rule.Allows(c.Who, t) {
		return nil
	}
	return DeniedOn(rule, c.Who, t)
}

// NodeMatters reports whether a rule may treat the caller differently from node to node.
func NodeMatters(who policy.Principal) bool { return !who.System || who.UnderFiles() }

// RequireSome returns a 403 if the rule allows the caller to act on nothing.
func (c Caller) RequireSome(rule *policy.Rule) error {
	if rule.AllowsSome(c.Who) {
		return nil
	}
	return Denied(rule, c.Who)
}

// RequireCall refuses a request to a path below a node that the access rules of the caller's token allow by neither UUID nor name.
func (c Caller) RequireCall(method, uuid, name, below string) error {
	path := "/v1/nodes/" + uuid + below
	if c.Calls.Allow(method, path) || name != "" && c.Calls.Allow(method, "/v1/nodes/"+name+below) {
		return nil
	}
	return refuse(node.Forbidden, "%s", auth.NoRuleFor(method, path))
}

// Denied is the refusal by a rule, whatever the resource.
func Denied(rule *policy.Rule, who policy.Principal) error { return denied(rule, who, who.String()) }

// DeniedOn is the refusal by a rule for one resource.
func DeniedOn(rule *policy.Rule, who policy.Principal, t policy.Target) error {
	return denied(rule, who, who.Position(t))
}

func denied(rule *policy.Rule, who policy.Principal, found string) error {
	return refuse(node.Forbidden, "Access was denied to the following resource: baremetal:%s. Your role does not allow this (found: %s). "+
		"Ask an admin for %s.", rule.Name, found, rule.Advice(who))
}

// TargetOf returns a node as the policy sees it.
func TargetOf(n *node.Node) policy.Target {
	return policy.Target{Owner: n.PlacedOwner, Lessee: n.Lessee}
}

// AdmitNode makes the caller's project the owner of a node that it enrolls, and refuses the values that a patch would be refused.
func (c Caller) AdmitNode(n *node.Node) error {
	who := c.Who.ActingFor(policy.Must("node:create"))
	if who.System {
		return c.GuardBMCAddress(nil, n.DriverInfo)
	}
	if who.OwnsNewNodes() {
		n.PlacedOwner = cmp.Or(n.PlacedOwner, who.Project)
		if n.PlacedOwner != who.Project {
			return invalid("Cannot create a node with owner %s: wanted the token's project, %s, or no owner.", n.PlacedOwner, who.Project)
		}
	}
	for _, field := range []struct {
		set  bool
		rule *policy.Rule
	}{
		{n.ParentNode != "", policy.ForNodeField("parent_node")}, // a child switches its parent on
		{n.ChassisUUID != "", policy.ForNodeField("chassis_uuid")},
		{n.Shard != "", policy.ForNodeField("shard")},
		{n.DisablePowerOff, policy.ForNodeField("disable_power_off")},
		{n.AutomatedClean != nil && !*n.AutomatedClean, disableCleaning},
	} {
		if err := c.Require(field.rule, TargetOf(n)); field.set && err != nil {
			return err
		}
	}
	if n.ConductorGroup != "" && !c.MayAddress() { // otherwise it is allowed: a site may have no conductor outside a group
		return AddressRefused("conductor_group")
	}
	return cmp.Or(c.GuardBMCAddress(nil, n.DriverInfo), c.GuardNodeURLs(nil, n))
}

var disableCleaning = policy.Must("node:disable_cleaning")

// PatchRules returns the rules that guard a patch of any node.
func PatchRules(ops []wire.Op) []*policy.Rule {
	if len(ops) == 0 {
		return []*policy.Rule{policy.Must("node:update")}
	}
	var rules []*policy.Rule
	for _, op := range ops {
		rule := policy.ForNodeField(op.Parts[0])
		if op.Parts[0] == "automated_clean" && op.Value != nil {
			if on, _ := wire.ParseBool("automated_clean", op.Value); !on {
				rule = disableCleaning
			}
		}
		if !slices.Contains(rules, rule) {
			rules = append(rules, rule)
		}
	}
	if slices.ContainsFunc(ops, endsMaintenance) {
		rules = append(rules, policy.Must("node:clear_maintenance"))
	}
	return rules
}

func endsMaintenance(op wire.Op) bool {
	if op.Parts[0] != "maintenance" {
		return false
	}
	on, _ := wire.ParseBool("maintenance", op.Value)
	return op.Op == "remove" || !on
}

// AuthorizePatch checks a patch field by field. It runs before the patch is applied, whose errors reveal the keys of redacted
// fields.
func (c Caller) AuthorizePatch(n *node.Node, ops []wire.Op) error {
	who := c.Who
	if who.Unrestricted() {
		return nil
	}
	t, rules := TargetOf(n), PatchRules(ops)
	if c.liftsCleaning(n, ops) {
		rules = append(rules, disableCleaning)
	}
	for _, rule := range rules {
		if !rule.Allows(who, t) {
			return DeniedOn(rule, who, t)
		}
		if deployed := policy.Must("node:update_owner_provisioned"); rule.Name == "node:update:owner" && n.ProvisionState == node.Active && !deployed.Allows(who, t) {
			return errcode.Mark(errcode.WrongState,
				refuse(node.Conflict, "Cannot update owner of node %q while it is in state %q: wanted %s.", n.UUID, n.ProvisionState, deployed.Needs(who)))
		}
	}
	return nil
}

// liftsCleaning reports whether a patch removes "automated_clean: true" where that counts as disabling it: for a project, and for
// everybody if the settings would then leave the node uncleaned.
func (c Caller) liftsCleaning(n *node.Node, ops []wire.Op) bool {
	removes := slices.ContainsFunc(ops, func(op wire.Op) bool {
		return op.Parts[0] == "automated_clean" && (op.Op == "remove" || op.Value == nil)
	})
	if !removes || n.AutomatedClean == nil || !*n.AutomatedClean {
		return false
	}
	cleans := c.AutoCleans
	return !c.Who.System || cleans != nil && !cleans(&node.Node{})
}
