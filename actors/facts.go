// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"cmp"
	"errors"
	"slices"

	"ferrite/bmc"
	"ferrite/inventory"
	"ferrite/node"
	"ferrite/persistence"
)

// driver returns the driver of a node's interface kind; nil = there is none, or it is disabled.
func (f *Fleet) driver(n *node.Node, kind string) *bmc.Driver {
	if f.off(n, kind) != "" {
		return nil
	}
	return f.cfg.Drivers[n.Interfaces[kind]]
}

// off says why an interface of a node is disabled, "" = it is not: see node.Policy.
func (f *Fleet) off(n *node.Node, kind string) string { return f.live.Load().Policy.Off(n, kind) }

// missing says why an interface of a node has no driver.
func (f *Fleet) missing(n *node.Node, kind string) string {
	return cmp.Or(f.off(n, kind), kind+" interface \""+n.Interfaces[kind]+"\" is not built yet")
}

// BootPlanner is a Boot that keeps something in driver_internal_info when a boot device is set (force_boot_device).
type BootPlanner interface {
	PlanBoot(n *node.Node, device string, persistent bool) (internal map[string]any, err error)
}

// ImageCacher is a StepRunner that can serve a node's image from the conductor's cache.
type ImageCacher interface {
	CachesImage(n *node.Node) bool
}

// facts asks the node's drivers, without IO, what the rules need to know for this message.
func (f *Fleet) facts(n *node.Node, m node.Msg) node.Facts {
	x := node.Facts{Drivers: f.skills, Shared: f.shared(n), SerialLine: f.serial(n) != nil}
	if x.Shared == "" && f.cfg.Machines != nil {
		x.Unsure = f.cfg.Machines.Unsure()
	}
	if d := f.driver(n, "power"); d != nil {
		x.PowerTargets, x.PowerSync, x.NoMachine = d.Caps.PowerTargets, d.Caps.PowerSync, d.Caps.Recorded
		if d.Validate != nil {
			x.PowerInvalid = text(d.Validate.ValidatePower(n))
		}
	} else {
		x.PowerInvalid = f.missing(n, "power")
	}
	if d := f.driver(n, "deploy"); d != nil {
		if v, ok := d.Steps.(bmc.StepValidator); ok {
			x.RamdiskInvalid = text(v.ValidateRamdisk(n))
		}
	}
	if p, ok := m.(node.SetProvision); ok {
		x.ImageInvalid, x.CachesImage = f.image(p.Asked(f.Detected(n)))
		x.InspectInvalid, x.RescueInvalid = f.agentInvalid(n, "inspect"), f.agentInvalid(n, "rescue")
		x.Portless = f.portless(n)
		x.Templates, x.TemplateInvalid = f.templates(n)
	}
	if _, ok := m.(node.SetConsole); ok {
		x.ConsoleInvalid = f.infoInvalid(n, "console")
	}
	x.CleanSteps = f.cleanSteps(n)
	if _, ok := m.(node.SetProvision); ok || n.ProvisionState == node.Deleting {
		x.Runbook, x.FilesInvalid = f.cleaningRunbook(n), f.FilesInvalid(n)
	}
	if _, starts := m.(node.SetProvision); starts || n.Paused != nil || n.Intent != nil && len(n.Intent.Steps) > 0 {
		x.ChildrenOn = f.childrenOn(n)
	}
	d := f.driver(n, "management")
	if d == nil {
		x.ManagementInvalid = f.missing(n, "management")
		return x
	}
	if d.Validate != nil {
		x.ManagementInvalid = text(d.Validate.ValidateManagement(n))
	}
	x.VerifySteps = d.Caps.VerifySteps
	if d.Boot != nil {
		x.BootDevices = d.Boot.BootDevices(n)
	}
	if b, ok := m.(node.SetBootDevice); ok {
		if p, ok := d.Boot.(BootPlanner); ok && x.ManagementInvalid == "" {
			internal, err := p.PlanBoot(n, b.Device, b.Persistent)
			x.BootInternal, x.BootInvalid = internal, text(err)
		}
	}
	return x
}

// Detected returns the node with the deploy interface that would install its instance.
func (f *Fleet) Detected(n *node.Node) *node.Node { return f.skills.Detected(n, &f.live.Load().Policy) }

// image says what is wrong with the instance's image, and whether the conductors serve it.
func (f *Fleet) image(n *node.Node) (invalid string, cached bool) {
	d := f.driver(n, "deploy")
	if d == nil {
		return "", false
	}
	if v, ok := d.Steps.(bmc.StepValidator); ok {
		invalid = text(v.ValidateImage(n))
	}
	cacher, ok := d.Steps.(ImageCacher)
	return invalid, ok && cacher.CachesImage(n)
}

// cleanSteps collects the automated clean steps of the node's drivers, each for its own interface.
func (f *Fleet) cleanSteps(n *node.Node) (steps []node.StepSpec) {
	for _, kind := range node.InterfaceKinds {
		if d := f.driver(n, kind); d != nil {
			for _, s := range d.Caps.CleanSteps {
				if s.Interface == kind {
					steps = append(steps, s)
				}
			}
		}
	}
	slices.SortStableFunc(steps, func(a, b node.StepSpec) int { return b.Priority - a.Priority })
	return steps
}

// templates are the steps of the deploy templates that an instance's traits name. The node's own traits say which of them it allows.
func (f *Fleet) templates(n *node.Node) (steps []node.StepSpec, invalid string) {
	traits, _ := n.InstanceInfo["traits"].([]any)
	if len(traits) == 0 {
		return nil, ""
	}
	persistence.Each(f.cfg.Store, 0, "", func(t *inventory.DeployTemplate) bool {
		switch {
		case !slices.Contains(traits, any(t.Name)):
		case slices.Contains(n.Traits, t.Name):
			steps = append(steps, t.Steps...)
		default:
			invalid = "instance_info asks for deploy template " + t.Name + ", but the node lacks that trait. To allow it: baremetal node add trait " + n.UUID + " " + t.Name
		}
		return invalid == ""
	})
	return steps, invalid
}

func text(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// Validate says of each interface whether it could work (GET validate). It never talks to a BMC.
func (f *Fleet) Validate(n *node.Node) map[string]node.Validity {
	x := f.facts(n, node.SetProvision{}) // also check the requirements of a deployment
	n = f.Detected(n)
	out := map[string]node.Validity{}
	for _, kind := range node.InterfaceKinds {
		if kind == "vendor" {
			continue
		}
		out[kind] = f.validity(n, kind, x)
	}
	if why := f.live.Load().Policy.Undetectable(n); why != "" {
		out["deploy"] = node.Validity{Reason: why}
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
	case kind == "power":
		return bad(x.PowerInvalid)
	case kind == "management":
		return bad(x.ManagementInvalid)
	case f.infoInvalid(n, kind) != "":
		return bad(f.infoInvalid(n, kind))
	case kind == "deploy" && x.TemplateInvalid != "":
		return bad(x.TemplateInvalid)
	case kind == "boot" && f.skills.Of(n, "deploy").Pretends: // such a deployment boots nothing
		return node.Validity{OK: true}
	case kind == "deploy" && f.skills.Of(n, kind).Pretends:
		return node.Validity{OK: true, Reason: node.UntouchedWarning}
	case (kind == "boot" || kind == "deploy") && f.skills.Of(n, "deploy").Netboot:
		return bad(x.ImageInvalid)
	case kind == "boot" && f.skills.Of(n, "deploy").Agent: // conductors serve what it boots, or the site does
		return bad(cmp.Or(x.RamdiskInvalid, f.bootInvalid(n)))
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

// bootValidator is a StepRunner that can tell without IO that a node's ramdisk would not boot.
type bootValidator interface {
	ValidateBoot(n *node.Node) error
	ValidateFiles(n *node.Node) error // a part of ValidateBoot
}

// FilesInvalid says why the values that name the files of a node's ramdisk cannot be fetched; "" = their form is right.
func (f *Fleet) FilesInvalid(n *node.Node) string {
	if d := f.driver(n, "deploy"); d != nil {
		if v, ok := d.Steps.(bootValidator); ok {
			return text(v.ValidateFiles(n))
		}
	}
	return ""
}

// bootInvalid says why the ramdisk that a node has would not boot; "" = nothing speaks against it.
func (f *Fleet) bootInvalid(n *node.Node) string {
	if d := f.driver(n, "deploy"); d != nil {
		if v, ok := d.Steps.(bootValidator); ok {
			return text(v.ValidateBoot(n))
		}
	}
	return ""
}

// infoInvalid says why driver_info does not suit the driver of an interface; "" = it does.
func (f *Fleet) infoInvalid(n *node.Node, kind string) string {
	d := f.driver(n, kind)
	if d == nil || d.Validate == nil || !f.skills.Serves(n, kind) || f.skills.Of(n, kind).Pretends {
		return ""
	}
	return text(d.Validate.ValidateManagement(n))
}

// errNoHandle is what a node without usable driver_info answers to a reading.
var errNoHandle = errors.New("driver_info cannot be used: see validate")
