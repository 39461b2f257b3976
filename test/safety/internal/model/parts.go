// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"fmt"
	"slices"

	"ferrite/test/safety/internal/timeline"
)

// This file has the parts by which a machine is recognized, except its disks. All of them can move or be replaced.

// Board is a main board with its BMC. Values that it lacks are zero.
type Board struct {
	Number int // no other board has it, and nothing reports it
	GUID   [16]byte
	Serial string
}

// Labels says how the boards of a rack come by one of their values.
type Labels string

// The ways.
const (
	Unique  Labels = "unique"
	Missing Labels = "missing"
	Equal   Labels = "equal"
)

// defaultSerial is the serial number of boards whose labels are Equal.
const defaultSerial = "CZ0ALL"

// newNumber returns one that no other part has.
func (w *World) newNumber() int {
	w.parts++
	return w.parts
}

// NewGUID returns the GUID of a new board, or of one whose BMC was updated.
func (w *World) NewGUID(labels Labels) (guid [16]byte) {
	switch labels {
	case Unique:
		copy(guid[:], fmt.Sprintf("guid%012d", w.newNumber()))
	case Equal:
		copy(guid[:], "one for them all")
	case Missing:
	}
	return guid
}

func (w *World) newSerial(labels Labels) string {
	return map[Labels]string{Unique: fmt.Sprint("CZ", w.newNumber(), "X"), Equal: defaultSerial}[labels]
}

func (w *World) newBoard() Board {
	return Board{Number: w.newNumber(), GUID: w.NewGUID(w.GUIDs), Serial: w.newSerial(w.Serials)}
}

// OwnBoard returns the board without default values, which other machines have or have had.
func (m *Machine) OwnBoard() Board {
	own := m.Board
	if len(m.world.Machines) == 1 {
		return own
	}
	if own.GUID == m.world.NewGUID(Equal) {
		own.GUID = [16]byte{}
	}
	if own.Serial == defaultSerial {
		own.Serial = ""
	}
	return own
}

func (w *World) newCard() string { return fmt.Sprintf("3c:ec:ef:00:00:%02x", w.newNumber()) }

// At returns the machine that answers at an address, in a slot of that BMC.
func (w *World) At(address string, slot int) *Machine {
	return w.Machines[slices.IndexFunc(w.Machines, func(m *Machine) bool { return m.Address == address && m.Slot == slot })]
}

func (m *Machine) changed(format string, args ...any) {
	m.world.Log(m, timeline.Fault{Of: "hardware", Text: fmt.Sprintf(format, args...)})
}

// ExchangeAddresses gives the BMCs of two machines each other's leases.
func (m *Machine) ExchangeAddresses(other *Machine) {
	m.Address, other.Address = other.Address, m.Address
	m.Moved, other.Moved = true, true
	m.changed("its BMC exchanges its address with that of m%d", other.Index)
}

// ReplaceBoard switches the machine off, and gives it another board with the old settings.
func (m *Machine) ReplaceBoard() {
	m.ShutDown()
	m.Board = m.world.newBoard()
	m.Repaired = true
	m.changed("its board is replaced")
}

// ChangeGUID is what an update or a reset of some BMCs does.
func (m *Machine) ChangeGUID(labels Labels) {
	m.Board.GUID = m.world.NewGUID(labels)
	m.changed("its GUID changes to one that is %s", labels)
}

// ChangeSerial is what an update of some BIOSes does.
func (m *Machine) ChangeSerial(labels Labels) {
	m.Board.Serial = m.world.newSerial(labels)
	m.Repaired = true
	m.changed("its serial number changes to one that is %s", labels)
}

// GiveCard moves the machine's first card into another machine, which tries it first in each boot. The machine gets a new card, or
// in an exchange the other one's. The cables stay where they are.
func (m *Machine) GiveCard(other *Machine, exchange bool) {
	card := m.Cards[0]
	m.Cards, other.Cards = slices.Clone(m.Cards), slices.Insert(slices.Clone(other.Cards), 0, card)
	m.Cards[0] = m.world.newCard()
	if exchange {
		m.Cards[0] = other.Cards[1]
		other.Cards = slices.Delete(other.Cards, 1, 2)
	}
	m.Moved, other.Moved, other.triesCard = true, true, true
	m.changed("its card moves to m%d, in exchange for that one's: %v", other.Index, exchange)
}
