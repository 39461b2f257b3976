// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/rootdevice"
	"ferrite/node"
)

// Bounds of one loss.
const (
	maxDisks   = 128
	maxItems   = 16  // warnings, and components with firmware
	valueBytes = 100 // of a disk's field, or of a name in a warning
)

// mayPass are the problems that the image's server or the settings of the node's owner can settle. They must not hide a loss.
var mayPass = map[node.ProblemKind]bool{
	node.ProblemImage: true, node.ProblemRamdisk: true, node.ProblemBoot: true, node.ProblemDriver: true, node.ProblemRunbook: true,
}

// lacksAgent reports whether a problem has kept the agent's steps out of a flow that would change disks.
func lacksAgent(p node.Problem) bool {
	onDisks := p.Flow == node.FlowClean || p.Flow == node.FlowDeploy
	return onDisks && (p.Kind == node.ProblemRamdisk || p.Kind == node.ProblemDriver)
}

// OfPlan returns what the flows of a request cost a machine. endsInstance says that the request tears the instance down or replaces it.
// inventory is called only if a flow works on disks; its nil means that they are not known.
func OfPlan(n *node.Node, plan node.FlowPlan, endsInstance bool, inventory func() []any) Loss {
	refuses := func(p node.Problem) bool { return !p.Deferred && !mayPass[p.Kind] }
	if at := slices.IndexFunc(plan.Problems, refuses); at >= 0 {
		return Refused(n, "The request cannot succeed: "+reason(plan.Problems[at])+".")
	}
	w := Work{EndsInstance: endsInstance, CutsPower: endsInstance}
	for k := range plan.Flows {
		w.CutsPower = w.CutsPower || plan.Flows[k].CutsPower()
	}
	l := Of(n, w)
	for _, p := range plan.Problems {
		if !p.Deferred {
			l.warn("The request will probably be refused: %s.", reason(p))
			l.ErasesUnknownDisks = l.ErasesUnknownDisks || lacksAgent(p)
		}
	}
	for k := range plan.Flows {
		f := &plan.Flows[k]
		if at := slices.IndexFunc(plan.Problems, func(p node.Problem) bool { return p.Deferred && p.Flow == f.Kind }); at >= 0 {
			l.warn("The instance is removed, but the cleaning fails before it erases anything: %s.", reason(plan.Problems[at]))
			continue
		}
		l.addFlow(plan.Node, f, inventory)
	}
	changes := l.ErasesUnknownDisks || slices.ContainsFunc(l.Disks, func(d Disk) bool { return d.Fate != Spared })
	l.Lost = l.Lost || l.InUse && changes
	l.DestroysData = l.Lost || changes
	return l
}

// reason is the cause of a problem in words that nodes can share. The text of a protection names disks, which not every caller may see.
func reason(p node.Problem) string {
	if p.Kind == node.ProblemProtection {
		return "an entry of skip_block_devices matches no disk of the inventory, or a step would overwrite a protected disk; " +
			"compare the list with the inventory, or set driver_info." + node.AllowUnmatchedSkips + " for a disk that is meant to be absent"
	}
	return clip(strings.TrimSuffix(p.Reason, "."), textBytes)
}

func (l *Loss) warn(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); len(l.Warnings) < maxItems && !slices.Contains(l.Warnings, text) {
		l.Warnings = append(l.Warnings, text)
	}
}

func (l *Loss) addFlow(n *node.Node, f *node.PlannedFlow, inventory func() []any) {
	for _, component := range f.Flashes() {
		if component = clip(cmp.Or(component, unknownComponent), valueBytes); len(l.Firmware) < maxItems && !slices.Contains(l.Firmware, component) {
			l.Firmware = append(l.Firmware, component)
		}
	}
	if slices.ContainsFunc(f.Steps, func(st node.StepSpec) bool { return st.OnChildren }) {
		l.warn("Some steps run on the node's children, whose losses are not shown.")
	}
	erases := f.Does(node.ErasesDisks) || f.Does(node.OverwritesDisks) || l.ErasesUnknownDisks
	if f.Kind == node.FlowClean && !f.Manual && !erases {
		l.warn("No step erases the disks, so data may stay on them.")
	}
	if len(f.OnDisks) == 0 {
		return
	}
	d := newDisks(l, n, inventory())
	for _, st := range f.OnDisks {
		d.apply(st)
	}
	d.warnOfProtection()
	if len(l.Disks) > maxDisks {
		l.warn("Only %d of %d disks are shown.", maxDisks, len(l.Disks))
		l.Disks, l.ErasesUnknownDisks = slices.Clone(l.Disks[:maxDisks]), true
	}
}

// disks decides the fates of a machine's disks.
type disks struct {
	*Loss
	node      *node.Node
	inventory []any
	skip      rootdevice.Protection
	rebuilt   bool // arrays have changed, so the inventory no longer shows what the agent sees
}

func newDisks(l *Loss, n *node.Node, inventory []any) *disks {
	d := &disks{Loss: l, node: n, inventory: inventory, skip: rootdevice.Protect(n.Properties, inventory)}
	l.DisksKnown, l.ErasesUnknownDisks = len(inventory) > 0, l.ErasesUnknownDisks || d.skip.Disks == nil
	for k, item := range inventory {
		disk, _ := item.(map[string]any)
		size, _ := disk["size"].(float64)
		l.Disks = append(l.Disks, Disk{
			Fate: Spared, Protected: d.skip.Disks != nil && d.skip.Spared[k], Name: text(disk["name"]), Model: text(disk["model"]),
			SizeBytes: int64(size), Serial: text(disk["serial"]), Transport: text(rootdevice.Transport(disk)),
		})
	}
	if l.DisksKnown && d.skip.Disks == nil {
		l.warn("The disks are the drives that the BMC lists. The agent may see others, such as RAID volumes.")
	}
	return d
}

// text reads a field of a disk, which may be a list.
func text(field any) string {
	if list, ok := field.([]any); ok && len(list) > 0 {
		field = list[0]
	}
	s, _ := field.(string)
	return clip(s, valueBytes)
}

// severity orders fates. A disk that is erased and then gets the image counts as written.
var severity = []Fate{Spared, AtRisk, Erased, Written}

// mark gives a fate to the chosen disks, unless they have a worse one.
func (d *disks) mark(fate Fate, chosen func(k int) bool) {
	for k := range d.Disks {
		if chosen(k) && slices.Index(severity, fate) > slices.Index(severity, d.Disks[k].Fate) {
			d.Disks[k].Fate = fate
		}
	}
}

func every(int) bool { return true }

func (d *disks) unprotected(k int) bool { return !d.Disks[k].Protected }

func (d *disks) apply(st node.DiskStep) {
	name := clip(st.Name, valueBytes)
	switch st.Work {
	case node.ErasesDisks:
		if d.skip.Unchecked() {
			d.mark(AtRisk, every)
		} else {
			d.mark(Erased, d.unprotected)
		}
	case node.OverwritesDisks:
		d.mark(Erased, every)
	case node.WritesRootDisk:
		d.writeRoot()
	case node.BuildsArrays:
		members := rootdevice.ArrayMembers(st.RAID, d.skip.Disks)
		if d.rebuilt = true; slices.Contains(members, true) {
			d.mark(Erased, func(k int) bool { return members[k] })
		} else {
			d.risk(every, "Step %s builds arrays on disks that the plan cannot name.", name)
		}
	case node.ChangesArrays:
		d.rebuilt = true
		d.risk(every, "Step %s can destroy the data of RAID arrays, also on protected disks. The inventory does not show their members.", name)
	case node.UnknownWork:
		d.risk(every, "It is not known what the step %s does to the disks.", name)
	}
}

func (d *disks) risk(chosen func(int) bool, format string, args ...any) {
	d.ErasesUnknownDisks = true
	d.mark(AtRisk, chosen)
	d.warn(format, args...)
}

func (d *disks) writeRoot() {
	if len(d.inventory) == 0 {
		return
	}
	root, _ := rootdevice.Choose(d.inventory, d.node.Properties, d.node.InstanceInfo)
	if root == nil || d.rebuilt || d.skip.Disks == nil {
		d.risk(d.unprotected, "The inventory does not show which disk the agent chooses for the image.")
		return
	}
	d.mark(Written, func(k int) bool { return d.skip.Disks[k]["name"] == root["name"] })
}

func (d *disks) warnOfProtection() {
	if d.node.InstanceInfo[rootdevice.SkipKey] != nil {
		d.warn("skip_block_devices in instance_info protects nothing: move it to properties.")
	}
	if d.skip.Unchecked() {
		d.warn("%s", node.UncheckedSkips)
	}
	if len(d.skip.Unmatched) > 0 {
		d.warn("An entry of skip_block_devices matches no disk of the inventory, and protects none of them.")
	}
	if d.skip.ByName || len(d.skip.Nameless()) > 0 {
		d.warn("A protection rests on a device name, which may mean another disk at the next boot. Use a serial number or WWN.")
	}
	if len(d.skip.Arrays) > 0 {
		d.warn("The inventory does not show the software RAID volumes that skip_block_devices names. The agent spares their disks if it finds them.")
	}
}
