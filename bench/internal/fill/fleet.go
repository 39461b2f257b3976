// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fill

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"golang.org/x/sync/errgroup"

	"ferrite/bench/internal/machines"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hardware"
	"ferrite/node/inventory/health"
	"ferrite/persistence"
	"ferrite/persistence/erasures"
	"ferrite/persistence/fact"
)

// Alike is how many neighbors share one stored inventory in InUse. Making and packing it is most of the cost of a node.
const Alike = 10

// InUse makes seeded nodes look deployed, and gives each four ports, an inventory, firmware, a problem and a past erasure. Those from
// the index keptOff on are kept off. It writes only to the store, so the conductor must be restarted afterwards.
func InUse(ctx context.Context, store persistence.Store, names []string, first, keptOff int) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(atOnce)
	for group := range slices.Chunk(names, Alike) {
		from := first
		first += len(group)
		g.Go(func() error { return putInUse(ctx, store, group, from, keptOff) })
	}
	return g.Wait()
}

func putInUse(ctx context.Context, store persistence.Store, names []string, first, keptOff int) error {
	var content inventory.Hardware
	content.Inventory, content.PluginData = machines.Inventory(first)
	shared, release, err := store.Stash(ctx, map[string]any{"Inventory": content.Inventory, "PluginData": content.PluginData})
	if err != nil {
		return err
	}
	defer release()

	var tx persistence.Tx
	put := func(id string, value any, unique ...string) {
		tx.Put = append(tx.Put, persistence.Put{Key: persistence.Key{Kind: persistence.KindFor(value), ID: id}, Value: value, Uniq: unique})
	}
	for i, name := range names {
		key, _ := store.Holder("name/" + name)
		seeded, found := store.Node(key.ID)
		if !found {
			return fmt.Errorf("there is no node %s", name)
		}
		machine, now := first+i, time.Now().UTC()
		plate, components := machines.Firmware(machine)
		plate.Serial = fmt.Sprintf("SN%08d", machine)
		firmware := (*inventory.Firmware)(nil).Learnt(key.ID, &node.Learned{Nameplate: &plate, Inventory: &components}, now)
		n := deployed(seeded, machine)
		n.Hardware = hardware.Summarize(&content, firmware)
		if machine >= keptOff {
			n.PowerState, n.WantedPower = node.PowerOff, node.PowerOn
			n.KeptOff, n.StoredHolds = &node.KeptOff{Stage: node.OffDone, RanIsFinal: true}, []node.Hold{{Kind: node.HoldStop, Reason: "cooling"}}
		}

		ports := filler{}.hardware(key.ID, machine)
		tx.If, tx.Put = append(tx.If, ports.If...), append(tx.Put, ports.Put...)
		put(key.ID, n, "name/"+name, "instance/"+n.InstanceUUID)
		put(key.ID, firmware)
		put(key.ID, &inventory.Hardware{UUID: key.ID, CreatedAt: now, Parts: []node.Large{shared}})
		tx.Put = append(tx.Put, erasures.Put(erasure(n, now)), persistence.Put{Key: fact.Health.KeyOf(key.ID), Value: broken(n, machine, now).Encode()})
	}
	_, err = store.Commit(ctx, tx)
	return err
}

func deployed(seeded *node.Node, machine int) *node.Node {
	n := seeded.Clone()
	n.ProvisionState, n.PowerState, n.InstanceUUID, n.InstanceInfo = node.Active, node.PowerOn, uuid.NewString(), instance(machine)
	n.Interfaces, n.Extra = maps.Clone(n.Interfaces), map[string]any{"rack": fmt.Sprintf("r%04d", machine/40)}
	n.Interfaces["deploy"] = "fake"
	return n
}

func erasure(n *node.Node, at time.Time) *node.Erasure {
	e := &node.Erasure{
		UUID: uuid.NewString(), StartedAt: at.Add(-time.Hour), FinishedAt: at, Result: node.ResultErased, Operation: "cleaning",
		NodeUUID: n.UUID, NodeName: n.Name, Serial: n.Hardware.Serial, Steps: []node.ErasureStep{{Name: node.FullErasureStep, Result: node.ResultSucceeded}},
	}
	for _, device := range []string{"sda", "sdb"} {
		e.Disks = append(e.Disks, node.ErasureDisk{Serial: e.Serial + device, Device: "/dev/" + device, Bytes: 1 << 42, Result: node.ResultErased})
	}
	return e
}

// broken returns the health of a machine that has one of six problems. Its parts are counted, or the conductor would read all inventories.
func broken(n *node.Node, machine int, at time.Time) health.Record {
	kind := []health.Kind{health.Fan, health.Disk, health.Battery}[machine%3]
	fault := health.Fault{ID: "1", Kind: kind, Condition: []string{"failed", "missing"}[machine/3%2], Severity: node.HealthWarning, Place: "Bay 1"}
	problem := health.Problem{Fault: fault, Source: health.FromLog, FirstSeen: at, LastSeen: at, Changed: at, Times: 1}
	return health.Record{Coverage: health.Checked, Counted: health.Edition{MemoryMB: n.Hardware.MemoryMB}, Problems: []health.Problem{problem}}
}
