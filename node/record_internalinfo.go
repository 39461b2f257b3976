// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"maps"
	"reflect"
)

// The guard, the installation and the clean-up were released as keys of driver_internal_info. Clients know them only in
// that form, so each edge converts with the functions of this file (ADR 70). record_internalkeys.go has the form of each value.

// The keys that stand for typed fields. Node.DriverInternalInfo never has them.
const (
	bmcTaskKey        = "bmc_task"
	unfinishedTaskKey = "unfinished_bmc_task"
	installationKey   = "installer"
	cleanUpKey        = "open_clean_up"
)

// HasTypedInfo reports whether the node has a guard, an installation or an open clean-up.
func (n *Node) HasTypedInfo() bool {
	return n.Guard.State() != GuardOff || n.Installer != nil || n.OpenCleanUp != nil
}

// InternalInfo returns driver_internal_info as clients see it. The result must not be changed.
func (n *Node) InternalInfo() map[string]any {
	if !n.HasTypedInfo() {
		return n.DriverInternalInfo
	}
	if n.ShownInfo.describes(n) {
		return n.ShownInfo.whole
	}
	info := make(map[string]any, len(n.DriverInternalInfo)+2)
	maps.Copy(info, n.DriverInternalInfo)
	if n.Guard.HasTask() {
		info[bmcTaskKey] = n.Guard.Task.object()
	}
	if n.Guard.RaisedFor != "" {
		info[unfinishedTaskKey] = n.Guard.RaisedFor
	}
	if n.Installer != nil {
		info[installationKey] = n.Installer.object()
	}
	if n.OpenCleanUp != nil {
		info[cleanUpKey] = n.OpenCleanUp.object()
	}
	return info
}

// FieldsToKeys gives a node the released form. The caller owns the node, and uses it only to encode it.
func (n *Node) FieldsToKeys() {
	n.DriverInternalInfo = n.InternalInfo()
	n.Guard, n.Installer, n.OpenCleanUp, n.ShownInfo = Guard{}, nil, nil, nil
}

// KeysToFields is the inverse, for a node that the caller has just decoded.
func (n *Node) KeysToFields() {
	whole := n.DriverInternalInfo
	rest := Without(whole, bmcTaskKey, unfinishedTaskKey, installationKey, cleanUpKey)
	if len(rest) == len(whole) {
		return
	}
	// Any value under a key of the guard protects the machine. One that cannot be read says that there is work, but not which (S17).
	if task := whole[bmcTaskKey]; task != nil {
		object, _ := task.(map[string]any)
		n.Guard.Record(readBMCTask(object))
	}
	if step := whole[unfinishedTaskKey]; step != nil {
		n.Guard.RaisedFor = cmp.Or(Text(step), unknownStep)
	}
	if object, ok := whole[installationKey].(map[string]any); ok {
		n.Installer = readInstallation(object)
	}
	if object, ok := whole[cleanUpKey].(map[string]any); ok {
		n.OpenCleanUp = readCleanUp(object)
	}
	if len(rest) == 0 {
		rest = nil
	}
	n.DriverInternalInfo = rest
	n.ShownInfo = &ShownInfo{whole: whole, rest: rest, guard: n.Guard, installer: n.Installer, cleanUp: n.OpenCleanUp}
}

// ShownInfo is the object from which KeysToFields has filled a node. With it, showing a stored node allocates nothing.
type ShownInfo struct {
	whole map[string]any

	// What the node got.
	rest      map[string]any
	guard     Guard
	installer *Installation
	cleanUp   *CleanUp
}

// describes reports whether the node still has what it got. All of that is replaced and never written to, so addresses show a change,
// and no code that changes a copy of the node has to think of s, which may be nil.
func (s *ShownInfo) describes(n *Node) bool {
	if s == nil {
		return false
	}
	sameFields := s.guard == n.Guard && s.installer == n.Installer && s.cleanUp == n.OpenCleanUp
	return sameFields && reflect.ValueOf(s.rest).Pointer() == reflect.ValueOf(n.DriverInternalInfo).Pointer()
}
