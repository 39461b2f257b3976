// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"ferrite/node"
)

// dispatch runs the rule of the step's message.
func (s *step) dispatch() (node.Decision, error) {
	switch m := s.msg.(type) {
	case node.Activated:
		return s.onActivated()
	case node.Allocate:
		return s.onAllocate(m)
	case node.AttachMedia:
		return s.onAttachMedia(m)
	case node.BootProgress:
		return s.onBootProgress(m)
	case node.CallVendor:
		return s.onCallVendor(m)
	case node.ChangeVIF:
		return s.onChangeVIF(m)
	case node.CleanUpForDeletion:
		return s.onCleanUpForDeletion()
	case node.ClearEvents:
		return s.onClearEvents(m)
	case node.ContinueInspection:
		return s.onContinueInspection(m)
	case node.CreateNode:
		return s.onCreateNode(m)
	case node.Deallocate:
		return s.onDeallocate(m)
	case node.DeleteNode:
		return s.onDeleteNode()
	case node.DetachMedia:
		return s.onDetachMedia(m)
	case node.Done:
		return s.onDone(m)
	case node.HealthSample:
		return s.onHealthSample(m)
	case node.Heartbeat:
		return s.onHeartbeat(m)
	case node.Identify:
		return s.onIdentify(m)
	case node.InjectNMI:
		return s.onInjectNMI()
	case node.InstallerSign:
		return s.onInstallerSign(m)
	case node.SSHSeen:
		return s.onSSHSeen(m)
	case node.KeepOff:
		return s.onKeepOff(m)
	case node.RepeatOff:
		return s.onRepeatOff()
	case node.RestorePower:
		return s.onRestorePower(m)
	case node.LoginRefused:
		return s.onLoginRefused(m)
	case node.Lookup:
		return s.onLookup(m)
	case node.MachineSeen:
		return s.onMachineSeen(m)
	case node.ParentDeleted:
		return s.onParentDeleted(m)
	case node.Passthru:
		return s.onPassthru(m)
	case node.ProvePassword:
		return s.onProvePassword(m)
	case node.YieldPassword:
		return s.onYieldPassword()
	case node.RecordHardware:
		return s.onRecordHardware(m)
	case node.RecoverySample:
		return s.onRecoverySample(m)
	case node.Release:
		return s.onRelease(m)
	case node.RenewBootOptions:
		return s.onRenewBootOptions()
	case node.RepeatCleanUp:
		return s.onRepeatCleanUp()
	case node.RestoreLine:
		return s.onRestoreLine()
	case node.RunChildStep:
		return s.onRunChildStep(m)
	case node.SetBMCPassword:
		return s.onSetBMCPassword(m)
	case node.SetBootDevice:
		return s.onSetBootDevice(m)
	case node.SetBootMode:
		return s.onSetBootMode(m)
	case node.SetConsole:
		return s.onSetConsole(m)
	case node.SetIndicator:
		return s.onSetIndicator(m)
	case node.SetMaintenance:
		return s.onSetMaintenance(m)
	case node.SetPower:
		return s.onSetPower(m)
	case node.SetProvision:
		return s.onSetProvision(m)
	case node.SetRaidConfig:
		return s.onSetRaidConfig(m)
	case node.SetSecureBoot:
		return s.onSetSecureBoot(m)
	case node.SetTraits:
		return s.onSetTraits(m)
	case node.SyncSample:
		return s.onSyncSample(m)
	case node.TaskSeen:
		return s.onTaskSeen(m)
	case node.UpdateNode:
		return s.onUpdateNode(m)
	default:
		return node.Decision{}, node.Refuse(m.MsgName(), s.old, node.Internal, "no rule for message %T", m)
	}
}
