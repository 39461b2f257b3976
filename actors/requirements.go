// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"cmp"
	"context"
	"strings"

	"ferrite/bmc"
	"ferrite/node"
)

// Validate says of each interface whether it could work (GET validate). It never talks to a BMC.
func (f *Fleet) Validate(n *node.Node) map[string]node.Validity {
	n, unreadable := f.withSmallDrive(n)
	x := f.facts(n, node.SetProvision{Verb: "active", Resolved: n.ResolvedImage()})
	refusal := node.DeployRefusal(node.Env{Now: f.cfg.Clock().UTC(), Policy: f.policy(), Facts: x}, n)
	x.ImageInvalid = cmp.Or(x.ImageInvalid, text(unreadable))
	boots := f.BootsAgents(n)
	n = f.Detected(n)
	out := map[string]node.Validity{}
	for _, kind := range node.InterfaceKinds {
		if kind == "vendor" {
			continue
		}
		out[kind] = f.validity(n, kind, x)
	}
	if out["boot"].OK && boots && x.Portless {
		out["boot"] = node.Validity{Reason: "The node has no port: a machine that boots from the network is known by the address of its card. Wanted: baremetal port create MAC --node " + n.UUID}
	}
	if why := f.live.Load().Policy.Undetectable(n); why != "" {
		out["deploy"] = node.Validity{Reason: why}
	}
	for _, v := range out {
		if !v.OK && strings.Contains(refusal, v.Reason) { // the interface that it concerns reports it
			refusal = ""
		}
	}
	if refusal != "" && out["deploy"].OK {
		out["deploy"] = node.Validity{Reason: refusal}
	}
	return out
}

// BootsAgents reports whether an agent cleans and installs the node.
func (f *Fleet) BootsAgents(n *node.Node) bool { return f.skills.Of(n, "deploy").Agent }

// AutoCleans reports whether automated cleaning is on for a node under the current settings.
func (f *Fleet) AutoCleans(n *node.Node) bool { return f.live.Load().Policy.AutoCleans(n) }

func (f *Fleet) validity(n *node.Node, kind string, x node.Facts) node.Validity {
	bad := func(reason string) node.Validity { return node.Validity{OK: reason == "", Reason: reason} }
	switch {
	case f.off(n, kind) != "":
		return bad(f.off(n, kind))
	case kind == "power" && x.PowerInvalid == "" && f.live.Load().Policy.Types.Manual(n):
		return node.Validity{OK: true, Reason: node.ManualWarning}
	case kind == "power":
		return bad(x.PowerInvalid)
	case kind == "management":
		return bad(x.ManagementInvalid)
	case f.infoInvalid(n, kind) != "":
		return bad(f.infoInvalid(n, kind))
	case f.flowInvalid(n, kind, "") != "":
		return bad(f.flowInvalid(n, kind, ""))
	case kind == "deploy" && x.TemplateInvalid != "":
		return bad(x.TemplateInvalid)
	case kind == "boot" && f.skills.Of(n, "deploy").Pretends: // such a deployment boots nothing
		return node.Validity{OK: true}
	case kind == "deploy" && f.skills.Of(n, kind).Pretends:
		return node.Validity{OK: true, Reason: node.UntouchedWarning(n)}
	case (kind == "boot" || kind == "deploy") && (f.skills.Of(n, "deploy").Netboot || x.Volumes.Root != ""):
		return bad(x.ImageInvalid)
	case kind == "boot" && f.skills.Of(n, "deploy").Agent: // conductors serve what it boots, or the site does
		return bad(cmp.Or(x.RamdiskInvalid, f.ramdiskInvalid(n, bmc.RamdiskValidator.ValidateBoot)))
	case kind == "deploy" && f.skills.Of(n, kind).Agent:
		return bad(cmp.Or(x.RamdiskInvalid, x.ImageInvalid))
	case (kind == "inspect" || kind == "rescue") && f.skills.Of(n, kind).Agent:
		return bad(f.agentInvalid(n, kind))
	case f.skills.Serves(n, kind):
		return node.Validity{OK: true}
	case node.Absent(n.Interfaces[kind]):
		return bad("Driver " + n.Driver + " does not support " + kind + " (disabled or not implemented).")
	default:
		return bad(f.missing(n, kind))
	}
}

// infoInvalid says why driver_info does not suit the driver of an interface; "" = it does.
func (f *Fleet) infoInvalid(n *node.Node, kind string) string {
	d := f.driver(n, kind)
	if d == nil || d.Validate == nil || !f.skills.Serves(n, kind) || f.skills.Of(n, kind).Pretends {
		return ""
	}
	return text(d.Validate(n))
}

// flowOf names the flow of a request as bmc.Driver.CheckFlow does; "" = it is none of those. Nothing keeps an instance from being removed.
func (f *Fleet) flowOf(n *node.Node, m node.SetProvision, hasRamdisk bool) string {
	switch m.Verb {
	case "active", "deploy", "rebuild":
		if !f.skills.Of(n, "deploy").Pretends { // such a deployment has no hook points
			return "deploy"
		}
	case "inspect", "rescue":
		if f.skills.Of(n, m.Verb).Agent {
			return m.Verb
		}
	case "clean", "service":
		if hasRamdisk && f.BootsAgents(n) && f.skills.BootsRamdisk(n, m) {
			return m.Verb
		}
	case "provide":
		if hasRamdisk && f.BootsAgents(n) && f.AutoCleans(n) && !f.cleaningRunbook(n).DisableRamdisk {
			return "clean"
		}
	}
	return ""
}

// flowInvalid says why the driver of an interface cannot serve a flow; "" = it can.
func (f *Fleet) flowInvalid(n *node.Node, kind, flow string) string {
	d := f.driver(n, kind)
	if d == nil || d.CheckFlow == nil || !f.skills.Serves(n, kind) {
		return ""
	}
	return text(d.CheckFlow(n, flow, f.records(n.UUID)))
}

// ramdiskInvalid returns the result of one check of a node's deploy ramdisk; "" = it passes, or the node needs none.
func (f *Fleet) ramdiskInvalid(n *node.Node, check func(bmc.RamdiskValidator, *node.Node) error) string {
	if d := f.driver(n, "deploy"); d != nil && d.Ramdisk != nil {
		return text(check(d.Ramdisk, n))
	}
	return ""
}

// agentInvalid says why the agent behind the inspect or rescue interface cannot be booted, "" = it can, or none is needed.
func (f *Fleet) agentInvalid(n *node.Node, kind string) string {
	d := f.driver(n, kind)
	if d == nil || d.Agent == nil || f.skills.Of(n, "boot").Pretends { // with fake boot the operator starts the agent
		return ""
	}
	return text(d.Agent.ValidateAgent(n, kind))
}

// Missing asks other servers for the files that a provision verb boots and installs from. It leaves a node that names no usable files
// to the rules, which refuse it or go on without an agent.
func (f *Fleet) Missing(ctx context.Context, n *node.Node, verb string) error {
	d := f.cfg.Drivers[n.Interfaces["deploy"]]
	if d != nil && d.CheckReturn != nil && (verb == "service" || verb == "rescue" && f.skills.Of(n, verb).Agent) {
		if err := d.CheckReturn(ctx, n); err != nil {
			return err
		}
	}
	var install, boots bool
	switch verb {
	case "inspect", "rescue": // they are named like their interfaces
		if d = f.cfg.Drivers[n.Interfaces[verb]]; d != nil && d.Agent != nil && d.Agent.ValidateAgent(n, verb) == nil {
			return d.Agent.CheckAgent(ctx, n, verb)
		}
	case "active", "deploy", "rebuild":
		install, n = true, f.Detected(n)
		if d = f.cfg.Drivers[n.Interfaces["deploy"]]; f.volumes(n).Root != "" { // it needs neither an agent nor an image
			return nil
		}
	case "clean", "service":
		boots = true
	case "provide", "deleted", "undeploy":
		boots = f.AutoCleans(n) && f.ramdiskInvalid(n, bmc.RamdiskValidator.ValidateFiles) == ""
	}
	if (install || boots) && d != nil && d.Image != nil && (install && d.Skills.Netboot || d.Ramdisk.ValidateRamdisk(n) == nil) {
		return d.Image.CheckSources(ctx, n, install)
	}
	return nil
}

// CheckVolume refuses a volume that a project may not attach to a node.
func (f *Fleet) CheckVolume(ctx context.Context, n *node.Node, id, project string) error {
	if d := f.driver(n, "storage"); d != nil && d.CheckVolume != nil {
		return d.CheckVolume(ctx, id, project)
	}
	return nil
}
