// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
	"time"
)

// Erasure is the record of one flow that was to erase a machine's disks (D6). It is stored, shown and published in this form.
type Erasure struct {
	UUID       string        `json:"uuid"`
	StartedAt  time.Time     `json:"started_at"`
	FinishedAt time.Time     `json:"finished_at,omitzero"`
	Result     ErasureResult `json:"result,omitzero"`
	Error      string        `json:"error,omitzero"`
	Operation  string        `json:"operation"`
	User       string        `json:"user,omitzero"`
	RequestID  string        `json:"request_id,omitzero"`

	// These are the node's at the end.
	NodeUUID string `json:"node_uuid,omitzero"`
	NodeName string `json:"node_name,omitzero"`
	Serial   string `json:"serial,omitzero"`
	Owner    string `json:"owner,omitzero"`

	Former Tenant        `json:"former,omitzero"`
	Steps  []ErasureStep `json:"steps,omitzero"`
	Disks  []ErasureDisk `json:"disks,omitzero"`

	UnlistedDisks int `json:"unlisted_disks,omitzero"` // for which the record has no room
}

// Tenant says whose data a machine holds.
type Tenant struct {
	Project      string `json:"project,omitzero"` // the lessee, or else the owner
	Lessee       string `json:"lessee,omitzero"`
	InstanceUUID string `json:"instance_uuid,omitzero"`
	InstanceName string `json:"instance_name,omitzero"`
}

// ErasureStep is a step of an erasure's flow. One that runs several times is listed once.
type ErasureStep struct {
	Name   string        `json:"name"`
	Result ErasureResult `json:"result"`
}

// ErasureDisk is what an erasure has done to a disk.
type ErasureDisk struct {
	Serial string        `json:"serial,omitzero"`
	WWN    string        `json:"wwn,omitzero"`
	Device string        `json:"device,omitzero"`
	Model  string        `json:"model,omitzero"`
	Bytes  int64         `json:"bytes,omitzero"`
	Result ErasureResult `json:"result"`
	Method string        `json:"method,omitzero"` // in the agent's words; the stock agent reports none
}

// ErasureResult is the end of an erasure, or of one of its disks or steps. The words are stored.
type ErasureResult string

// The results of erasures and disks.
const (
	ResultErased      ErasureResult = "erased"
	ResultMetadata    ErasureResult = "metadata only"
	ResultUnconfirmed ErasureResult = "unconfirmed" // no evidence either way
)

// The results of disks alone.
const (
	ResultSpared  ErasureResult = "spared"
	ResultMissed  ErasureResult = "missed"
	ResultRemoved ErasureResult = "removed" // it has left the machine unerased
)

// The results of erasures and steps.
const (
	ResultPartial    ErasureResult = "partial"
	ResultFailed     ErasureResult = "failed"
	ResultAborted    ErasureResult = "aborted"
	ResultSucceeded  ErasureResult = "succeeded"
	ResultUnfinished ErasureResult = "unfinished"
)

// FullErasureStep is the only step of the stock agent that is known to erase more than metadata.
const FullErasureStep = "deploy.erase_devices"

// ErasureNotes is what a node knows for its next erasure, and of its last one. It is replaced, never changed.
type ErasureNotes struct {
	ErasedAt time.Time `json:",omitzero"` // the end of a complete erasure, after which no system has run
	Former   Tenant    `json:",omitzero"` // from a teardown until the next deployment
	Open     *Erasure  `json:",omitzero"` // of the flow under way
}

// ErasureNotes returns a copy of the node's notes.
func (n *Node) ErasureNotes() ErasureNotes {
	if n.Machine == nil || n.Machine.Erasure == nil {
		return ErasureNotes{}
	}
	return *n.Machine.Erasure
}

// mostDiskBytes bounds the disks of a record, which must fit into a log entry beside its node. It is enough for about 300.
const mostDiskBytes = 48 << 10

// SetDisks gives the record as many of the disks as fit.
func (e *Erasure) SetDisks(disks []ErasureDisk) {
	const overhead = 90 // of a disk in JSON
	e.Disks, e.UnlistedDisks = disks, 0
	size := 0
	for k, d := range disks {
		if size += overhead + len(d.Serial+d.WWN+d.Device+d.Model+d.Method); size > mostDiskBytes {
			e.Disks, e.UnlistedDisks = disks[:k], len(disks)-k
			return
		}
	}
}

// Judge returns the result of an erasure that has ended. unsuccessful is that of its flow; "" = the flow has succeeded.
func (e *Erasure) Judge(unsuccessful ErasureResult) ErasureResult {
	erasing := slices.DeleteFunc(slices.Clone(e.Steps), func(st ErasureStep) bool { return StockSteps[st.Name] != ErasesDisks })
	cutShort := len(erasing) == 0 || slices.ContainsFunc(erasing, func(st ErasureStep) bool { return st.Result != ResultSucceeded })

	disks := map[ErasureResult]bool{}
	for _, disk := range e.Disks {
		disks[disk.Result] = true
	}
	switch {
	case cutShort && unsuccessful != "":
		return unsuccessful
	case disks[ResultMissed]:
		return ResultPartial
	case disks[ResultUnconfirmed] || len(e.Disks) == 0 || e.UnlistedDisks > 0:
		return ResultUnconfirmed
	case disks[ResultErased] == disks[ResultMetadata]: // some of each, or all were spared
		return ResultPartial
	case disks[ResultMetadata]:
		return ResultMetadata
	default:
		return ResultErased
	}
}
