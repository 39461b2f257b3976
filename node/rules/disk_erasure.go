// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/internal/stake"
)

// This file writes the record of an erasure (D6). It grows in the node, and leaves that in the commit which ends its flow.

// mostErasureSteps bounds the steps of a record that erase nothing.
const mostErasureSteps = 32

// keepErasure runs in every commit.
func (s *step) keepErasure() {
	n, old := s.n, s.old
	if runningFlow(n) != runningFlow(old) {
		s.openRefusedErasure()
		s.closeErasure()
	}

	notes := n.ErasureNotes()
	inUse := n.InUse() || runningFlow(n) == node.DeploymentFlow
	if inUse || n.Suspect {
		notes.ErasedAt = time.Time{}
	}
	switch state := n.ProvisionState; {
	case state == node.Deleting && old.ProvisionState != node.Deleting:
		notes.Former = tenantOf(old, notes.Former)
	case state == node.Deploying || state == node.Active:
		notes.Former = node.Tenant{}
	}
	if notes.Open == nil {
		notes.Open = s.dueErasure(notes.Former)
	}
	s.setErasureNotes(notes)

	if i := n.FlowUnderWay(); i != nil && notes.Open != nil {
		for _, st := range i.Steps {
			if erases(st) && stepIndex(n.ErasureNotes().Open, st) < 0 {
				s.noteErasureStep(st, node.ResultUnfinished)
			}
		}
	}
}

func (s *step) setErasureNotes(notes node.ErasureNotes) {
	if notes == s.n.ErasureNotes() {
		return
	}
	known := s.n.Machine.Copy()
	known.Erasure = nil
	if notes != (node.ErasureNotes{}) {
		known.Erasure = new(notes)
	}
	s.n.Machine = &known
}

// runningFlow returns the flow in whose working, waiting or held state a node is; nil = there is none.
func runningFlow(n *node.Node) *node.Flow { return node.FlowOfState[n.ProvisionState] }

func erases(st node.StepSpec) bool {
	return node.StockSteps[st.Name()] == node.ErasesDisks && !st.OnChildren
}

// tenantOf returns who has a node's instance. A failed teardown has forgotten that, and has noted it as former.
func tenantOf(n *node.Node, former node.Tenant) node.Tenant {
	if n.ProvisionState == node.ErrorState && former != (node.Tenant{}) {
		return former
	}
	return node.Tenant{
		Project: cmp.Or(n.Lessee, n.PlacedOwner), Lessee: n.Lessee,
		InstanceUUID: n.InstanceUUID, InstanceName: node.MaskURLs(n.InstanceName),
	}
}

// dueErasure begins the record of a flow that is to erase; nil = it is not. An automated cleaning counts before its agent has named the
// steps, so that one whose agent never comes leaves a record too.
func (s *step) dueErasure(former node.Tenant) *node.Erasure {
	n, flow, i := s.n, runningFlow(s.n), s.n.FlowUnderWay()
	if flow == nil || i == nil {
		return nil
	}
	automated := flow == node.CleaningFlow && !i.Manual && slices.ContainsFunc(i.Steps, node.StepSpec.BootsAgent)
	if !automated && !slices.ContainsFunc(i.Steps, erases) {
		return nil
	}

	e := &node.Erasure{UUID: i.ID, StartedAt: s.env.Now, Operation: i.Verb, User: i.By, RequestID: i.Request, Former: former}
	switch {
	case i.Verb == node.VerbTearDown:
		e.Operation = "undeploy"
	case i.Verb == node.VerbClean && !i.Manual:
		e.Operation = "provide"
	case n.Deployed():
		e.Former = tenantOf(n, former)
	}
	return e
}

// openRefusedErasure gives a record to a teardown whose cleaning fails before it has begun. Otherwise the newest record would be
// an erasure from before the tenant.
func (s *step) openRefusedErasure() {
	notes, i := s.n.ErasureNotes(), s.old.FlowUnderWay()
	isRefused := s.old.ProvisionState == node.Deleting && s.n.ProvisionState == node.CleanFailed
	if !isRefused || i == nil || notes.Open != nil {
		return
	}
	notes.Open = &node.Erasure{UUID: i.ID, StartedAt: s.env.Now, Operation: "undeploy", User: i.By, RequestID: i.Request, Former: notes.Former}
	s.setErasureNotes(notes)
}

// changeErasure edits the open record, if there is one.
func (s *step) changeErasure(edit func(*node.Erasure)) {
	notes := s.n.ErasureNotes()
	if notes.Open == nil {
		return
	}
	e := *notes.Open
	e.Steps, e.Disks = slices.Clone(e.Steps), slices.Clone(e.Disks)
	edit(&e)
	notes.Open = &e
	s.setErasureNotes(notes)
}

func recordedName(st node.StepSpec) string { return fmt.Sprintf("%.100s", st.Name()) }

func stepIndex(e *node.Erasure, st node.StepSpec) int {
	return slices.IndexFunc(e.Steps, func(known node.ErasureStep) bool { return known.Name == recordedName(st) })
}

// noteErasureStep gives a step its result, unless it has succeeded before. Steps that have ended stand before the unfinished ones.
func (s *step) noteErasureStep(st node.StepSpec, result node.ErasureResult) {
	if st.Interface == "" || st.OnChildren {
		return
	}
	s.changeErasure(func(e *node.Erasure) {
		switch at := stepIndex(e, st); {
		case at >= 0 && e.Steps[at].Result != node.ResultSucceeded:
			e.Steps[at].Result = result
		case at < 0 && (erases(st) || len(e.Steps) < mostErasureSteps):
			at = slices.IndexFunc(e.Steps, func(known node.ErasureStep) bool { return known.Result == node.ResultUnfinished })
			if at < 0 || result == node.ResultUnfinished {
				at = len(e.Steps)
			}
			e.Steps = slices.Insert(e.Steps, at, node.ErasureStep{Name: recordedName(st), Result: result})
		}
	})
}

// noteErasedDisks takes what an erasing step has proven. A disk keeps what an earlier step of the flow has achieved.
func (s *step) noteErasedDisks(disks *stake.Disks, report *node.DiskReport) {
	achieved := map[node.ErasureResult]int{node.ResultMetadata: 1, node.ResultErased: 2}
	s.changeErasure(func(e *node.Erasure) {
		earlier := e.Disks
		e.Disks = disks.Proven(s.n.Intent.Steps[0].Name(), report)
		for k, disk := range e.Disks {
			at := slices.IndexFunc(earlier, func(other node.ErasureDisk) bool { return sameDisk(disk, other) })
			if at < 0 {
				continue
			}
			if achieved[earlier[at].Result] > achieved[disk.Result] {
				e.Disks[k] = earlier[at]
			}
			earlier = slices.Delete(earlier, at, at+1)
		}
		e.SetDisks(append(e.Disks, earlier...))
	})
}

// sameDisk goes by the device's name only if the disk has no other, because names change with each boot.
func sameDisk(a, b node.ErasureDisk) bool {
	if a.Serial == "" && a.WWN == "" && a.Device != b.Device {
		return false
	}
	return a.Serial == b.Serial && a.WWN == b.WWN && a.Bytes == b.Bytes
}

// closeErasure moves the open record, if there is one, from the node into the decision.
func (s *step) closeErasure() {
	n := s.n
	if n.ErasureNotes().Open == nil {
		return
	}
	unsuccessful := s.unsuccessfulEnd()
	cutsStep := unsuccessful != "" && s.old.ProvisionState != node.Deleting
	if i := s.old.FlowUnderWay(); cutsStep && i != nil && len(i.Steps) > 0 {
		s.noteErasureStep(i.Steps[0], unsuccessful)
	}

	notes := n.ErasureNotes()
	e := *notes.Open
	known := n.Machine.Copy()
	e.FinishedAt, e.NodeUUID, e.NodeName, e.Owner = s.env.Now, n.UUID, n.Name, n.PlacedOwner
	e.Serial = cmp.Or(n.Summary().Serial, known.Serial, cmp.Or(known.Agent, &node.AgentIdentity{}).Serial)
	if len(e.Disks) == 0 {
		e.SetDisks(stake.RecallDisks(n, nil).Unproven())
	}
	e.Result = cmp.Or(e.Result, e.Judge(unsuccessful))
	if unsuccessful != "" && s.failed {
		e.Error = fmt.Sprintf("%.500s", node.MaskURLs(n.LastError))
	}
	s.d.Erasure = &e

	notes.Open = nil
	if e.Result == node.ResultErased && runningFlow(s.old) == node.CleaningFlow {
		notes.ErasedAt = e.FinishedAt
	} else if e.Result != node.ResultMetadata { // it may have met a disk that the last erasure has not
		notes.ErasedAt = time.Time{}
	}
	s.setErasureNotes(notes)
}

// unsuccessfulEnd says how the flow ends in this step; "" = with success.
func (s *step) unsuccessfulEnd() node.ErasureResult {
	i := s.old.FlowUnderWay()
	switch s.msg.(type) {
	case node.SetProvision, node.DeleteNode:
		return node.ResultAborted
	}
	switch {
	case i != nil && i.Stop:
		return node.ResultAborted
	case s.n.ProvisionState.Row().Failure:
		return node.ResultFailed
	default:
		return ""
	}
}

// distrustErasure follows a restore or recovery: the machine may have had a tenant since its last erasure, or since the finished steps
// of one under way (L6).
func (s *step) distrustErasure() {
	s.changeErasure(func(e *node.Erasure) {
		e.Result, e.Error = node.ResultFailed, "The node was restored or recovered meanwhile, and the machine may have been used."
	})
	notes := s.n.ErasureNotes()
	notes.ErasedAt = time.Time{}
	s.setErasureNotes(notes)
}
