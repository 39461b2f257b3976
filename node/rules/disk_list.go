// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/internal/stake"
	"ferrite/node/rootdevice"
)

// This file keeps the record of a machine's disks (D2, D3, D5). No change of it has a commit of its own.

func (s *step) storeDisks(disks *stake.Disks) {
	record := disks.Record()
	if record == s.n.KnownDisks() {
		return
	}
	known := s.n.Machine.Copy()
	known.Disks = record
	known.HadTenant = false
	s.n.Machine = &known
}

func (s *step) setTakenDisk(disk *node.TakenDisk) {
	if disk != s.n.TakenDisk() {
		known := s.n.Machine.Copy()
		known.Taken = disk
		s.n.Machine = &known
	}
}

// changeDisks applies an event to the record, if there is one.
func (s *step) changeDisks(event func(*stake.Disks)) {
	if s.n.KnownDisks() != "" {
		disks := stake.RecallDisks(s.n, nil)
		event(disks)
		s.storeDisks(disks)
	}
}

// learnDisks takes what a step has shown of the disks, or done to them. It may still run, or have failed.
func (s *step) learnDisks(m node.Done) {
	if m.TakenDisk != nil {
		s.setTakenDisk(m.TakenDisk)
	}
	if m.NoRootDisk && s.wouldBeScheduledAgain() {
		s.n.AddHold(node.Hold{Kind: node.HoldStep, Reason: "No disk can take an image: " + m.Err})
	}
	if m.Learned == nil || m.Learned.Disks == nil {
		return
	}

	r := m.Learned.Disks
	disks := stake.RecallDisks(s.n, r.Inventory)
	listed := disks.Renew(r.Listed)
	s.setTakenDisk(nil)
	switch {
	case r.Work == node.WritesRootDisk:
		disks.Installed(r.Written)
	case !listed:
		return
	case r.Work == node.ErasesDisks:
		s.noteErasedDisks(disks, r)
		s.noteDisks("The agent has not found %s, so that was not erased, and may still hold data.", disks.Erased(), true)
	}
	s.storeDisks(disks)
}

// wouldBeScheduledAgain reports whether an undeploy would offer the node to the next instance with the same disks and
// hints. Metal3 gives hints with each instance, which its user can correct.
func (s *step) wouldBeScheduledAgain() bool {
	scheduled := s.n.InstanceUUID != "" && !stake.Reinstalls(s.n)
	return scheduled && !s.env.Policy.AutoCleans(s.n) && !rootdevice.HasHints(nil, s.n.InstanceInfo)
}

// noteDisks adds a line about some disks to the history, if there are any.
func (s *step) noteDisks(format string, disks []*stake.Disk, failure bool) {
	var devices []map[string]any
	for _, disk := range disks {
		devices = append(devices, disk.Map())
	}
	if devices != nil {
		s.history("conductor", fmt.Sprintf(format, rootdevice.Labels(devices)), failure)
	}
}

// inspectDisks takes the disks of an agent's inventory. It runs before inspection rules change the skip list, because
// their names are those of this inventory.
func (s *step) inspectDisks() {
	report, _ := s.msg.(node.ContinueInspection)
	listed, _ := report.Inventory["disks"].([]any)
	disks := stake.RecallDisks(s.n, s.env.Facts.Disks)
	if disks.Renew(listed) {
		s.setTakenDisk(nil)
		disks.Inspected()
		s.storeDisks(disks)
	}
}

// allowForStep follows a step that may have changed the disks without a report. A BMC's volumes can show in a listing
// before it has confirmed them.
func (s *step) allowForStep(i *node.Intent) {
	st := i.Steps[0]
	_, stock := node.StockSteps[st.Name()]
	unknown := st.Agent && !stock && !slices.Contains(s.env.Policy.HarmlessSteps, st.Name())
	switch {
	case st.Interface == "raid" && st.Restarts(), unknown && slices.ContainsFunc(i.Steps, node.StepSpec.WritesImage):
		s.changeDisks((*stake.Disks).Rearranged)
	case unknown && s.n.ProvisionState == node.Cleaning && !i.Manual:
		s.changeDisks((*stake.Disks).PerhapsErased)
	}
}

// keepDisks runs in every commit. It notes when a system gets the disks, or the machine may be in use (L6).
func (s *step) keepDisks() {
	n, old := s.n, s.old
	begins := n.ProvisionState != old.ProvisionState && n.ProvisionState == node.Active
	installer := n.Installer != nil && n.ProvisionState == node.Deploying
	adopted := begins && old.ProvisionState == node.Adopting
	if installer || adopted {
		s.changeDisks(func(disks *stake.Disks) { disks.Installed("") })
	}

	leaves := old.Deployed() && !n.Deployed()
	if leaves && n.KnownDisks() == "" {
		n.Machine = new(n.Machine.Copy())
		n.Machine.HadTenant = true
	}

	if begins || n.Suspect || n.AwaitsAdoption() {
		s.changeDisks((*stake.Disks).Exposed)
	}
}

// noteUnprotected runs in every commit. It names the disks that a change of the skip list has exposed.
func (s *step) noteUnprotected() {
	if lost := stake.Unprotected(s.old, s.n.Properties); len(lost) > 0 {
		s.remark(fmt.Sprintf("properties.%s no longer protects %.2000s. The next undeploy or cleaning may erase that.",
			rootdevice.SkipKey, strings.Join(lost, "; ")))
	}
}

// removeDiskByPatch takes RemovedDiskKey out of driver_info, and does what it asks.
func (s *step) removeDiskByPatch(op string) error {
	value, given := s.n.DriverInfo[node.RemovedDiskKey]
	if !given {
		return nil
	}
	s.n.DriverInfo = node.Without(s.n.DriverInfo, node.RemovedDiskKey)
	if _, leftOver := s.old.DriverInfo[node.RemovedDiskKey]; leftOver { // an earlier version has stored it
		return nil
	}

	id := node.Text(value)
	all := value == true || strings.EqualFold(id, "true")
	disks := stake.RecallDisks(s.n, s.env.Facts.Disks)
	var removed []*stake.Disk
	if all {
		removed = disks.Remove("")
	} else if id != "" {
		removed = disks.Remove(id)
	}
	if len(removed) == 0 {
		return node.Refuse(op, s.n, node.Invalid, "driver_info.%s is %.80q: wanted the serial number or WWN of a disk of "+
			"node %s as text, or true once an agent has missed a disk.", node.RemovedDiskKey, fmt.Sprint(value), s.n.UUID)
	}

	s.noteDisks("An operator has confirmed that the machine no longer has %s.", removed, false)
	s.storeDisks(disks)
	if unerasedNote(s.n) == "" {
		s.n.DropError(node.NoteUnerased)
	}
	return nil
}

// missedDisk follows a step. If that was the last erasure of a cleaning, it names a disk that is left unerased (D5).
func (s *step) missedDisk(i *node.Intent) string {
	isLast := erases(i.Steps[0]) && !slices.ContainsFunc(i.Steps[1:], erases)
	if !isLast || !i.Agent || s.n.ProvisionState != node.Cleaning {
		return ""
	}
	return unerasedNote(s.n)
}

// unerasedNote names a disk that a cleaning has left unerased (D5); "" = there is none.
func unerasedNote(n *node.Node) string {
	unerased := n.KnownDisks().Unerased()
	if len(unerased) == 0 {
		return ""
	}
	return fmt.Sprintf("The disk %s was not erased, because the agent did not find it. Replace it or bring it back. "+
		"If it has left the machine for good, set driver_info.%s to true. Then manage the node, and clean or provide it again.",
		rootdevice.Label(unerased[0].Map()), node.RemovedDiskKey)
}
