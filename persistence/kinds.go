// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"maps"
	"reflect"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/inventory"
)

// Kind is the sort of a record.
type Kind uint8

// Kinds of record. The numbers are on disk: never reuse one.
const (
	KindNode       Kind = 1  // Value *node.Node, ID = UUID
	KindPort       Kind = 2  // Value *inventory.Port, ID = UUID
	KindHistory    Kind = 3  // Value *node.Entry, ID = node UUID + "/" + sortable entry id
	KindTombstone  Kind = 4  // Value *Tombstone, ID = node UUID: a deleted node's epoch; or EpochFloorKey (S15)
	KindSetting    Kind = 5  // Value []byte: committed cluster settings (L4)
	KindCursor     Kind = 6  // Value []byte: how far a publisher got (N2)
	KindConductor  Kind = 7  // Value []byte: a conductor's public facts (API /v1/conductors)
	KindChassis    Kind = 8  // Value *inventory.Chassis, ID = UUID
	KindTemplate   Kind = 9  // Value *inventory.DeployTemplate, ID = UUID
	KindRunbook    Kind = 10 // Value *inventory.Runbook, ID = UUID
	KindAllocation Kind = 11 // Value *inventory.Allocation, ID = UUID
	KindPortgroup  Kind = 12 // Value *inventory.Portgroup, ID = UUID
	KindConnector  Kind = 13 // Value *inventory.VolumeConnector, ID = UUID
	KindTarget     Kind = 14 // Value *inventory.VolumeTarget, ID = UUID
	KindRule       Kind = 15 // Value *inventory.InspectionRule, ID = UUID
	KindBIOS       Kind = 16 // Value *inventory.BIOS, ID = UUID of the node
	KindInventory  Kind = 17 // Value *inventory.Hardware, ID = UUID of the node
	KindFirmware   Kind = 20 // Value *inventory.Firmware, ID = UUID of the node
	KindErasure    Kind = 21 // Value *node.Erasure, ID = node UUID + "/" + sortable time + "-" + UUID
)

// Kinds of record of bulk jobs, timelines and idempotency keys.
const (
	KindJob        Kind = 30 // Value *inventory.Job, ID = UUID
	KindJobRequest Kind = 31 // Value *inventory.JobRequest, ID = UUID of the job
	KindJobTargets Kind = 32 // Value *inventory.JobTargets, ID = UUID of the job + "/" + page
	KindJobItem    Kind = 33 // Value *inventory.JobItem, ID = UUID of the job + "/" + index
	KindTimeline   Kind = 34 // Value *inventory.TimelineRecord, ID = node UUID + "/" + slot
	KindReceipt    Kind = 35 // Value *inventory.Receipt, ID = a digest of the caller and the key
)

// Info is what a store must know of a kind.
type Info struct {
	Name   string
	Value  reflect.Type // of Put.Value
	OnDisk bool         // kept on disk only, not in memory

	// Of nodes and resources: Head gives a value's UUID and fills in its place in the log.
	Head func(v any, rev, created node.Rev) (uuid string)
	// Of resources: Owner is the UUID of the node that one belongs to (nil = to none), Unique are the keys that it holds.
	Owner  func(v any) string
	Unique func(v any) []string
	// Of resources: CreatedAt orders those that one entry has created.
	CreatedAt func(v any) time.Time
}

// kinds is the table of record kinds. A resource is a row.
var kinds = map[Kind]Info{
	KindNode:       {Name: "node", Value: reflect.TypeFor[*node.Node](), Head: nodeHead},
	KindPort:       resource(inventory.PortRules, func(x *inventory.Port) string { return x.NodeUUID }),
	KindHistory:    {Name: "history", Value: reflect.TypeFor[*node.Entry](), OnDisk: true},
	KindTombstone:  {Name: "tombstone", Value: reflect.TypeFor[*Tombstone]()},
	KindSetting:    {Name: "setting", Value: reflect.TypeFor[[]byte]()},
	KindCursor:     {Name: "cursor", Value: reflect.TypeFor[[]byte]()},
	KindConductor:  {Name: "conductor", Value: reflect.TypeFor[[]byte]()},
	KindJob:        {Name: "job", Value: reflect.TypeFor[*inventory.Job]()},
	KindJobRequest: onDisk(resource(inventory.JobRequestRules, nil)),
	KindJobTargets: {Name: "jobtargets", Value: reflect.TypeFor[*inventory.JobTargets](), OnDisk: true},
	KindJobItem:    {Name: "jobitem", Value: reflect.TypeFor[*inventory.JobItem](), OnDisk: true},
	KindTimeline:   {Name: "timeline", Value: reflect.TypeFor[*inventory.TimelineRecord](), OnDisk: true},
	KindErasure:    {Name: "erasure", Value: reflect.TypeFor[*node.Erasure](), OnDisk: true},
	KindReceipt:    onDisk(resource(inventory.ReceiptRules, nil)),
	KindChassis:    resource(inventory.ChassisRules, nil),
	KindTemplate:   resource(inventory.DeployTemplateRules, nil),
	KindRunbook:    resource(inventory.RunbookRules, nil),
	KindAllocation: resource(inventory.AllocationRules, nil),
	KindPortgroup:  resource(inventory.PortgroupRules, func(x *inventory.Portgroup) string { return x.NodeUUID }),
	KindConnector:  resource(inventory.VolumeConnectorRules, func(x *inventory.VolumeConnector) string { return x.NodeUUID }),
	KindTarget:     resource(inventory.VolumeTargetRules, func(x *inventory.VolumeTarget) string { return x.NodeUUID }),
	KindRule:       resource(inventory.InspectionRuleRules, nil),
	KindBIOS:       onDisk(resource(inventory.BIOSRules, nil)),
	KindInventory:  onDisk(resource(inventory.HardwareRules, nil)),
	KindFirmware:   onDisk(resource(inventory.FirmwareRules, nil)),
}

// infos indexes kinds by number, because every record read looks one up.
var infos = func() (all [1 << 8]Info) {
	for k, info := range kinds {
		all[k] = info
	}
	return all
}()

// Info describes a kind. An unknown kind has an empty name.
func (k Kind) Info() *Info { return &infos[k] }

// Known reports whether there is such a kind.
func (k Kind) Known() bool { return k.Info().Name != "" }

// Kinds returns all kinds in numeric order.
func Kinds() []Kind { return slices.Sorted(maps.Keys(kinds)) }

func nodeHead(v any, rev, created node.Rev) string {
	n := v.(*node.Node)
	n.Rev, n.Created = rev, created
	return n.UUID
}

// resource is the row of a resource. owner is the UUID of the node that one belongs to; nil = none belongs to a node.
func resource[T any](rules *inventory.Resource[T], owner func(*T) string) Info {
	info := Info{
		Name: rules.Object, Value: reflect.TypeFor[*T](),
		Head: func(v any, rev, created node.Rev) string {
			h := rules.Head(v.(*T))
			*h.Rev, *h.Created = rev, created
			return *h.UUID
		},
		CreatedAt: func(v any) time.Time { return *rules.Head(v.(*T)).CreatedAt },
		Unique: func(v any) []string {
			if rules.Unique == nil {
				return nil
			}
			return rules.Unique(v.(*T))
		},
	}
	if owner != nil {
		info.Owner = func(v any) string { return owner(v.(*T)) }
	}
	return info
}

// onDisk is the row of a resource that is too big for memory. It is read by its UUID alone.
func onDisk(info Info) Info { info.OnDisk = true; return info }

// kindOf finds a resource's kind by its type.
var kindOf = func() map[reflect.Type]Kind {
	m := map[reflect.Type]Kind{}
	for k, info := range kinds {
		if info.Head != nil {
			m[info.Value] = k
		}
	}
	return m
}()

// OfNodes returns the kinds of resources that belong to a node and are deleted with it.
func OfNodes() []Kind {
	var out []Kind
	for k, info := range kinds {
		if info.Owner != nil {
			out = append(out, k)
		}
	}
	slices.Sort(out)
	return out
}

// KindOf is the kind of the records that hold a *T.
func KindOf[T any]() Kind { return KindFor((*T)(nil)) }

// KindFor is the kind of the records that hold values like v, a pointer.
func KindFor(v any) Kind { return kindOf[reflect.TypeOf(v)] }
