// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"slices"

	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/inventory"
	"ferrite/node/rootdevice"
	"ferrite/persistence"
)

// driver returns the driver of a node's interface kind; nil = there is none, or it is disabled.
func (f *Fleet) driver(n *node.Node, kind string) *bmc.Driver { return f.checks.Driver(n, kind) }

// BootPlanner is a Boot that keeps something in driver_internal_info when a boot device is set (force_boot_device).
type BootPlanner interface {
	PlanBoot(n *node.Node, device string, persistent bool) (internal map[string]any, err error)
}

// facts asks the node's drivers, without IO, what the rules need to know for this message.
func (f viewpoint) facts(n *node.Node, m node.Msg) node.Facts {
	if request, ok := m.(node.SetProvision); ok {
		n = request.Changed(n)
	}

	x := f.GateFacts(n)
	x.Checks, x.CallsGlance, x.SerialLine = f.checks, f.cfg.Glance, f.serial(n) != nil
	x.Shared = f.cfg.Machines.Shared(n)
	x.BootServers = f.bootServers(n)
	x.Pressed = f.onlyPressed(n)
	x.Unconfirmed = f.unconfirmed(n, x.Trust)
	x.ClusterVersion = f.clusterVersion()
	if x.Shared == "" {
		x.Unsure = f.cfg.Machines.Unsure()
	}
	if d := f.driver(n, "power"); d != nil {
		x.PowerTargets, x.PowerSync = d.Caps.PowerTargets, d.Caps.PowerSync
		if d.Validate != nil {
			x.PowerInvalid = text(d.Validate(n))
		}
	} else {
		x.PowerInvalid = f.checks.Missing(n, "power")
	}
	if seen, judges := n.JudgedBy(m); judges {
		x.Holders = f.cfg.Machines.Holders(n, n.Machine.Copy().Identity, seen)
		x.Cards = inventory.OwnCards(n, persistence.Of[inventory.Port](f.cfg.Store, n.UUID))
	}
	x.RamdiskInvalid = f.checks.Ramdisk(n)
	if p, ok := m.(node.SetProvision); ok {
		asked := f.skills.Detected(p.Asked(n), f.checks.Policy())
		x.Volumes = f.volumes(asked)
		if d := f.driver(asked, "deploy"); d != nil && d.Image != nil && x.Volumes.Root == "" {
			x.CachesImage = d.Image.CachesImage(asked)
		}
		if f.cfg.PartsDiffer != nil {
			x.PartsDiffer = f.cfg.PartsDiffer(n)
		}
		if p.Installer != nil && f.cfg.NoInstallers != nil {
			x.NoInstallers = f.cfg.NoInstallers(n)
		}
		if p.Installer != nil {
			fleet := flowplan.Fleet{Users: f.cfg.Machines.DiskUsers, Inventory: func(uuid string) []any { return persistence.DisksOf(f.cfg.Store, uuid) }}
			x.TakenDisk = flowplan.ForecastDisks(n, fleet.Inventory(n.UUID)).Taken(fleet)
		}
		x.Templates, x.TemplateInvalid = f.templates(n)
	}
	if needsVolumes(m) {
		x.Volumes = f.volumes(n)
	}
	if _, ok := m.(node.DeleteNode); ok && f.skills.Of(n, "network").BindsVIFs() {
		x.InNeutron = f.records(n.UUID).InNeutron()
	}
	if _, ok := m.(node.SetBMCPassword); ok {
		d := f.driver(n, "power")
		x.ChangesPasswords, x.AtSameHost = d != nil && d.Password != nil, f.atSameHost(n)
	}
	if n.ChangesPassword() && n.Machine != nil && x.Holders == nil {
		x.Holders = f.cfg.Machines.Holders(n, n.Machine.Identity)
	}
	if _, ok := m.(node.SetConsole); ok {
		x.ConsoleInvalid = f.checks.Info(n, "console")
	}
	x.CleanSteps = f.cleanSteps(n)
	if _, ok := m.(node.SetProvision); ok || n.ProvisionState == node.Deleting {
		x.Runbook, x.Portless = f.cleaningRunbook(n), f.portless(n)
	}
	if needsInventory(n, m) {
		x.Disks = persistence.DisksOf(f.cfg.Store, n.UUID)
	}
	if _, starts := m.(node.SetProvision); starts || n.Paused != nil || n.Intent != nil && len(n.Intent.Steps) > 0 {
		x.ChildrenOn = f.Family.ChildrenOn(n)
	}
	d := f.driver(n, "management")
	if d == nil {
		x.ManagementInvalid = f.checks.Missing(n, "management")
		return x
	}
	if d == f.driver(n, "power") { // it has been asked above
		x.ManagementInvalid = x.PowerInvalid
	} else if d.Validate != nil {
		x.ManagementInvalid = text(d.Validate(n))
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

// clusterVersion returns the value of node.Facts.ClusterVersion.
func (f *Fleet) clusterVersion() int {
	if f.cfg.ClusterVersion == nil {
		return 0
	}
	return int(f.cfg.ClusterVersion())
}

// needsInventory reports whether the rules will read the disks of a node that has no record of them.
func needsInventory(n *node.Node, m node.Msg) bool {
	if n.KnownDisks() != "" {
		return false
	}
	if n.ProvisionState == node.Deleting {
		return true
	}
	switch m := m.(type) {
	case node.SetProvision, node.ContinueInspection:
		return rootdevice.HasSkipList(n.Properties)
	case node.UpdateNode:
		return m.Want != nil && m.Want.DriverInfo[node.RemovedDiskKey] != nil
	default:
		return false
	}
}

// needsVolumes reports whether a message switches the machine, or may replace its storage interface.
func needsVolumes(m node.Msg) bool {
	update, _ := m.(node.UpdateNode)
	_, switches := m.(node.SetPower)
	_, restores := m.(node.RestorePower)
	switches = switches || restores
	return switches || slices.Contains(update.Changed, "storage_interface") || slices.Contains(update.Changed, "driver")
}

// volumes asks the node's storage driver. A volume replaces only an image that an agent would write.
func (f viewpoint) volumes(n *node.Node) node.Volumes {
	d := f.driver(n, "storage")
	if d == nil || d.Volumes == nil {
		return node.Volumes{}
	}
	v := d.Volumes(n, f.records(n.UUID))
	if k := f.skills.Of(n, "deploy"); !k.Agent || k.Netboot {
		v.Root = ""
	}
	return v
}

// cleanSteps collects the automated clean steps of the node's drivers, each for its own interface.
func (f viewpoint) cleanSteps(n *node.Node) (steps []node.StepSpec) {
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
