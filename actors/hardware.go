// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"ferrite/actors/internal/operation"
	"ferrite/actors/internal/reread"
	"ferrite/bmc"
	"ferrite/internal/errcode"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hardware"
	"ferrite/persistence"
)

// recordHardware adds reported firmware versions and a nameplate to a decision's entry, and derives the node's summary again if the entry
// changes one of its sources. Versions count after a failed step too, because it may have flashed some components.
func (a *nodeActor) recordHardware(tx *persistence.Tx, p *pending) {
	var record node.RecordHardware
	var asked bool
	if p.c != nil {
		record, asked = p.c.msg.(node.RecordHardware)
	} else if p.o != nil {
		done, _ := p.o.msg.(node.Done)
		record.Learned = done.Learned
	}
	var inspected *inventory.Hardware
	for _, put := range tx.Put {
		if h, ok := put.Value.(*inventory.Hardware); ok {
			inspected = h
		}
	}
	l := record.Learned
	reported := l != nil && (len(l.Firmware) > 0 || l.Nameplate != nil || l.Inventory != nil)
	if !asked && !reported && inspected == nil {
		return
	}
	firmware, _ := persistence.One[inventory.Firmware](a.f.cfg.Store, a.uuid)
	if now := a.f.cfg.Clock().UTC(); reported {
		firmware = firmware.Learnt(a.uuid, l, now)
		tx.Put = append(tx.Put, persistence.Put{Key: persistence.Key{Kind: persistence.KindFirmware, ID: a.uuid}, Value: firmware})
	}
	if asked && l != nil {
		a.recordBIOS(tx, l)
	}
	if inspected == nil {
		inspected = a.f.cfg.Store.StoredMembers(a.uuid, hardware.Summarized...)
	}
	p.d.Node.Hardware = hardware.Summarize(inspected, firmware)
}

// refreshHardware reads an idle node's BMC and has its actor store the result. A BMC that may be writing flash is left alone.
func (f *Fleet) refreshHardware(ctx context.Context, uuid string, meta node.Meta, m node.RefreshHardware) (any, error) {
	n, ok := f.cfg.Store.Node(uuid)
	switch {
	case !ok:
		return nil, errNotFound(m, uuid)
	case n.Intent != nil || n.Paused != nil || n.BMCBusy() != "":
		return nil, &node.Error{
			Op: m.MsgName(), Node: uuid, Kind: node.Conflict, Code: errcode.Busy,
			Text: "Node " + uuid + " is busy. Try again when its operation has ended.",
		}
	}
	learned, err := f.readSensors(ctx, n, meta, m)
	if err != nil {
		return nil, err
	}
	l := learned.(*node.Learned)
	if m.Routine && reread.Unchanged(f.cfg.Store, n, l, m.Settings) {
		return node.HardwareUnchanged{Settings: l.BIOS != nil}, nil
	}
	if now, ok := f.cfg.Store.Node(uuid); ok && f.onlyJudged(n, now) {
		n = now
	}
	return f.Do(ctx, uuid, meta, node.RecordHardware{Base: n.Outer, Learned: l})
}

const (
	rereadTime  = 45 * time.Second // with driverProofTime, less than a request may take
	rereadPause = 100 * time.Millisecond
)

// rereadHardware follows a change of the driver. The new one may spell the model differently, and would then refuse to send firmware.
// The change stands even if this fails.
func (f *Fleet) rereadHardware(ctx context.Context, change reply) {
	changed, _ := change.value.(*node.Node)
	if changed == nil || changed.ProvisionState == node.Enroll {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, rereadTime)
	defer cancel()

	for pause := rereadPause; ctxtime.Sleep(ctx, pause); pause *= 2 {
		before, ok := f.cfg.Store.Node(changed.UUID)
		if !ok {
			return
		}
		if before.Rev < changed.Rev || before.Intent != nil { // the replica lags, or the console is being reopened
			continue
		}

		_, err := f.refreshHardware(ctx, changed.UUID, node.Meta{}, node.RefreshHardware{})
		if err == nil {
			return
		}
		f.cfg.Logger.Info("the hardware was not read through the new driver", "node", changed.UUID, "error", err)
		refusal, _ := errors.AsType[*node.Error](err)
		overtaken := refusal != nil && refusal.Kind == node.Conflict && !errors.Is(err, bmc.ErrOtherMachine)
		if !overtaken || before.Paused != nil || before.BMCBusy() != "" {
			return
		}
	}
}

func (f *Fleet) readHardware(ctx context.Context, n *node.Node, m node.RefreshHardware) (l *node.Learned, err error) {
	d := f.driver(n, "power")
	if d == nil || d.Nameplate == nil {
		return nil, operation.Unsupported("", n, "reading its hardware from a BMC")
	}
	l = &node.Learned{}
	shared := ctx
	if !m.Routine { // Identify closes the look
		shared = bmc.WithLook(ctx, new(bmc.Look))
	}
	l.Nameplate, err = d.Nameplate.Nameplate(shared, n)
	if d := f.driver(n, "firmware"); err == nil && d != nil && d.Firmware != nil {
		l.Firmware, err = d.Firmware.FirmwareComponents(shared, n)
	}
	if err == nil && d.Inventory != nil {
		l.Inventory, err = d.Inventory.FirmwareInventory(shared, n)
	}
	if err == nil && !m.Routine { // nothing else asks the BMC of a node in maintenance
		_, err = f.witness.Identify(ctx, n)
	}
	if wanted := !m.Routine || len(m.Settings) > 0; err == nil && wanted {
		if err := reread.Settings(ctx, f.driver(n, "bios"), f.cfg.Store, n, l); err != nil { // many BMCs have none, and the versions count without them
			f.cfg.Logger.Info("the BMC did not report its BIOS settings", "node", n.UUID, "error", err)
		}
	}
	return l, err
}

const (
	restoreEvery    = 2 * time.Second
	coresPerRestore = 4 // decoding an inventory keeps a core busy, and requests need the others
)

// restoreSummaries derives the summaries that versions up to 0.3.0 have never written, or have dropped. Such a node comes here by an
// activation, so each activation costs one look at the disk. No BMC is asked.
func (f *Fleet) restoreSummaries(ctx context.Context) {
	for ctxtime.Sleep(ctx, restoreEvery) {
		var workers errgroup.Group
		workers.SetLimit(max(1, runtime.GOMAXPROCS(0)/coresPerRestore))
		for uuid := range f.unsummarized.take() {
			workers.Go(func() error {
				if ctx.Err() == nil && !f.restoreSummary(ctx, uuid) {
					f.unsummarized.add(uuid)
				}
				return nil
			})
		}
		_ = workers.Wait() // none fails
	}
}

// maySummarizeMore reports whether such a version may have left a node without its summary, or without the components in it.
func maySummarizeMore(n *node.Node) bool { return n.Summary().ReadAt.IsZero() }

// lacksSummary reports whether the node's records hold what its summary lacks.
func lacksSummary(store persistence.Store, n *node.Node) bool {
	if !maySummarizeMore(n) {
		return false
	}
	firmware, stored := persistence.One[inventory.Firmware](store, n.UUID)
	if n.Hardware != nil {
		return stored && !firmware.InventoryReadAt.IsZero()
	}
	if !stored {
		_, stored = store.Get(persistence.Key{Kind: persistence.KindInventory, ID: n.UUID})
	}
	return stored
}

// restoreSummary returns false if it must be tried again.
func (f *Fleet) restoreSummary(ctx context.Context, uuid string) bool {
	n, ok := f.cfg.Store.Node(uuid)
	switch {
	case !ok || n.Quarantined != "" || !f.cfg.Wanted(n):
		return true
	case !lacksSummary(f.cfg.Store, n):
		return true
	case n.Intent != nil || n.Paused != nil:
		return false
	case n.ConsoleWanted && n.Owner.Incarnation != f.cfg.Self.Incarnation: // N4: this write's claim would hide that the console is lost
		return false
	}
	_, err := f.Do(ctx, uuid, node.Meta{Rank: node.RankBulk}, node.RecordHardware{Base: n.Outer})
	if err != nil {
		ctxtime.Sleep(ctx, restoreEvery) // a log that takes no writes must not make this read inventories all the time
	}
	return err == nil
}

// nodeSet collects UUIDs from several goroutines.
type nodeSet struct {
	mu    sync.Mutex
	uuids map[string]struct{}
}

func (s *nodeSet) add(uuid string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.uuids == nil {
		s.uuids = map[string]struct{}{}
	}
	s.uuids[uuid] = struct{}{}
}

// take empties the set.
func (s *nodeSet) take() (uuids map[string]struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	uuids, s.uuids = s.uuids, nil
	return uuids
}
