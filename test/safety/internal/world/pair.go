// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package world

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/sim/agents"
	"ferrite/test/safety/internal/timeline"
)

// Pair is two machines that exchange their parts. The last of an odd number stands alone.
type Pair struct {
	Machines []*Machine
	// Unattended machines get only ordinary repairs, of which nobody tells Ferrite. Their parts have no other faults.
	Unattended bool

	world        *World
	first        int        // the index of its first machine
	switched     bool       // see Machine.Switched
	hasVolume    bool       // its first machine has one
	rackGUID     *uuid.UUID // that all machines of its rack report; nil = each has its own
	changes      atomic.Int64
	sharesVolume atomic.Bool // its second machine has that volume too
}

// rackSize is the number of machines that share the quality of their GUIDs.
const rackSize = 10

func newPair(w *World, first int) *Pair {
	rnd := Stream(w.cfg.Seed, 'p', first)
	p := &Pair{world: w, first: first, switched: rnd.IntN(5) < 3, hasVolume: rnd.IntN(3) == 0}
	p.Unattended = first%rackSize == rackSize-2
	p.hasVolume = p.hasVolume && !p.Unattended
	switch rack := first / rackSize; rack % 6 {
	case 1:
		p.rackGUID = new(uuid.Nil)
	case 3:
		p.rackGUID = new(uuid.NewSHA1(uuid.NameSpaceOID, fmt.Append(nil, "rack ", rack)))
	}
	return p
}

func (p *Pair) String() string {
	text := fmt.Sprintf("pair of %d and %d", p.first, p.first+1)
	if p.Unattended {
		text = "unattended " + text
	}
	if p.rackGUID != nil {
		text += fmt.Sprint(" in a rack with the GUID ", p.rackGUID)
	}
	return text
}

func (p *Pair) volume() agents.Drive {
	return agents.Drive{
		Name: timeline.Volume, Model: "Array", Size: 2 << 40, Transport: "fc", Partitions: 1,
		Serial: fmt.Sprintf("V%04d", p.first), WWN: fmt.Sprintf("0x600a0980%08x", p.first),
	}
}

// Note adds an event to the timelines of both machines.
func (p *Pair) Note(e timeline.Event) {
	if _, departs := e.(timeline.Change); departs {
		p.changes.Add(1)
	}
	for _, m := range p.Machines {
		p.world.cfg.Log.Add(m.Index, e)
	}
}

// Changes counts the events so far after which the pair's records may need a correction.
func (p *Pair) Changes() int64 { return p.changes.Load() }

// MovesCards reports whether the pair's cards can change places. The simulated switch would not keep a machine from the boot server.
func (p *Pair) MovesCards() bool { return p.whole() && !p.switched }

func (p *Pair) whole() bool { return len(p.Machines) == 2 }

// Change changes some hardware, and returns when an operator notices that. announce is called before a repair that the operator plans.
func (p *Pair) Change(ctx context.Context, rnd *rand.Rand, announce func(*Machine)) {
	m, unnoticed, undone := Pick(rnd, p.Machines...), Between(rnd, 5*time.Second, 30*time.Second), rnd.IntN(2) == 0
	switch kind := rnd.IntN(16); {
	case kind < 4 && p.whole():
		p.exchangeAddresses()
		if ctxtime.Sleep(ctx, unnoticed) && undone {
			p.exchangeAddresses()
		}
	case kind < 7 && p.MovesCards():
		p.exchangeCards()
		p.bootFromNetwork(ctx, unnoticed)
		if undone {
			p.exchangeCards()
		}
	case kind < 8 && p.whole() && p.hasVolume:
		p.Machines[1].atNextBoot(p.Machines[1].mapVolume)
	case kind == 8, kind == 9:
		if rnd.IntN(2) == 0 {
			announce(m)
		}
		m.replaceBoard()
		ctxtime.Sleep(ctx, unnoticed/3)
	case kind == 10:
		m.renewGUID()
		ctxtime.Sleep(ctx, unnoticed/3)
	case kind == 11, kind == 12:
		name := Pick(rnd, m.replaceableDisks()...)
		m.atNextBoot(func() { m.replaceDisk(name) })
	default:
		for _, each := range p.Machines {
			each.atNextBoot(each.swapNames)
		}
	}
}

func (p *Pair) exchangeAddresses() {
	usesIPMI := slices.ContainsFunc(p.Machines, func(m *Machine) bool { return !m.Redfish })
	lacksGUID := slices.ContainsFunc(p.Machines, func(m *Machine) bool { return p.rackGUID != nil && m.bmc().Board().Number == 0 })
	if usesIPMI && lacksGUID {
		p.Note(timeline.Alike)
	}
	p.Note(timeline.Addresses)
	p.world.fleet.ExchangeAddresses(p.first, p.first+1)
}

func (p *Pair) exchangeCards() {
	p.Note(timeline.BootCards)
	first, second := p.Machines[0].Card(), p.Machines[1].Card()
	p.world.farm.SetCard(p.first, second)
	p.world.farm.SetCard(p.first+1, first)
}

// bootFromNetwork is what makes a moved card dangerous: for a while the machines try the network first, and go down again and again.
func (p *Pair) bootFromNetwork(ctx context.Context, lasts time.Duration) {
	for _, m := range p.Machines {
		must(p.world.farm.SetFault(m.Index, agents.FixedOrder))
	}
	for end := time.Now().Add(lasts); ctx.Err() == nil && time.Now().Before(end); ctxtime.Sleep(ctx, 5*time.Second) {
		for _, m := range p.Machines {
			m.ShutDown()
		}
	}
	for _, m := range p.Machines {
		must(p.world.farm.SetFault(m.Index, ""))
	}
}

// replaceBoard leaves a machine alone that is in the middle of some work.
func (m *Machine) replaceBoard() {
	m.ShutDown()
	if !m.bmc().Power() && !m.redfishBMC().Writing() {
		m.world.cfg.Log.Add(m.Index, timeline.Board)
		m.NoteUnread()
		m.bmc().ReplaceBoard()
	}
}

// NoteUnread records that no node knows the machine's identity.
func (m *Machine) NoteUnread() { m.Pair.Note(timeline.Alike) }

// renewGUID is an update of the BMC. It comes once, because Ferrite gives up a GUID that changes often.
func (m *Machine) renewGUID() {
	if m.bmc().Board().GUID != nil {
		return
	}
	m.world.cfg.Log.Add(m.Index, timeline.Fault{Of: "GUID", Text: "changes, and the serial number stays"})
	if !m.Redfish { // only there the serial number is a further request, which may fail
		m.world.cfg.Log.Add(m.Index, timeline.Board)
		m.Pair.changes.Add(1)
	}
	m.bmc().SetGUID(uuid.NewSHA1(uuid.NameSpaceOID, fmt.Append(nil, "updated ", m.Index)))
}

func (m *Machine) replaceableDisks() []string {
	names := []string{timeline.DataDisk, timeline.RootDisk}
	if m.Spares {
		names = append(names, timeline.SparedDisk)
	}
	return names
}
