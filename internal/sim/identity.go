// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"cmp"
	"fmt"
	"maps"
	"net"

	"github.com/google/uuid"
)

// This file changes which machine answers at an address, and what a machine says about itself.

// Board is how a machine's mainboard differs from the one that it began with.
type Board struct {
	Number int        // counts the replacements
	GUID   *uuid.UUID // over both protocols; nil = each has its default
	Serial string     // "" = that of the machine's Hardware
}

// Board returns the machine's mainboard.
func (b *BMC) Board() Board { return *cmp.Or(b.board.Load(), &Board{}) }

// ReplaceBoard gives the machine a board with another GUID and serial number. Its BMC keeps address and login, and has no sessions.
func (b *BMC) ReplaceBoard() {
	b.changeBoard(func(board *Board) {
		board.Number++
		board.Serial = fmt.Sprintf("SPARE%d-%d", b.index, board.Number)
		board.GUID = new(uuid.NewSHA1(uuid.NameSpaceOID, []byte(board.Serial)))
	})
}

// SetGUID changes only the GUID, as some BMCs do at an update or a restart. The BMC forgets its IPMI sessions.
func (b *BMC) SetGUID(guid uuid.UUID) { b.changeBoard(func(board *Board) { board.GUID = &guid }) }

// SetSerial changes only the serial number. The BMC forgets its IPMI sessions.
func (b *BMC) SetSerial(serial string) { b.changeBoard(func(board *Board) { board.Serial = serial }) }

func (b *BMC) changeBoard(change func(*Board)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	board := b.Board()
	change(&board)
	b.board.Store(&board)
	b.reset()
}

// guid is the BMC's GUID as IPMI sends it. Like most BMCs, it uses the byte order of SMBIOS.
func (b *BMC) guid() [16]byte {
	if board := b.board.Load(); board != nil && board.GUID != nil {
		g := *board.GUID
		g[0], g[1], g[2], g[3], g[4], g[5], g[6], g[7] = g[3], g[2], g[1], g[0], g[5], g[4], g[7], g[6]
		return g
	}
	return FirstGUID(b.index)
}

// MAC returns the address of the BMC's own network port, which is on the board.
func (b *BMC) MAC() net.HardwareAddr {
	return net.HardwareAddr{0x00, 0x5e, byte(b.Board().Number), byte(b.index >> 16), byte(b.index >> 8), byte(b.index)}
}

// lanConfiguration is Get LAN Configuration Parameters (IPMI 23.2). It has only the MAC address.
func (b *BMC) lanConfiguration(d, out []byte) (byte, int) {
	const macAddress = 5
	switch {
	case len(d) != 4:
		return ccLength, 0
	case d[1] != macAddress:
		return ccParameter, 0
	}
	out[0] = 0x11
	return ok, 1 + copy(out[1:], b.MAC())
}

// FirstGUID is what BMC i sends over IPMI until its board changes.
func FirstGUID(i int) [16]byte {
	g := [16]byte{0xfe, 0x44, 0x11, 0x7e, 0, 0, 0, 0x40, 0x80}
	le.PutUint32(g[12:], uint32(i))
	return g
}

// leases say which BMCs have left their first addresses. Both numbers are indexes of Fleet.front.
type leases struct{ addressOf, holderOf map[int]int }

// ExchangeAddresses gives BMCs i and j each other's addresses, as DHCP may do. For blades, their chassis controllers change places.
func (f *Fleet) ExchangeAddresses(i, j int) {
	f.leasing.Lock()
	defer f.leasing.Unlock()
	next := &leases{map[int]int{}, map[int]int{}}
	if old := f.leases.Load(); old != nil {
		next = &leases{maps.Clone(old.addressOf), maps.Clone(old.holderOf)}
	}
	i, j = i/max(f.cfg.Blades, 1), j/max(f.cfg.Blades, 1)
	first, second := f.addressOf(i), f.addressOf(j)
	next.addressOf[i], next.holderOf[second] = second, i
	next.addressOf[j], next.holderOf[first] = first, j
	f.leases.Store(next)
}

func (f *Fleet) addressOf(front int) int {
	if l := f.leases.Load(); l != nil {
		return orSame(l.addressOf, front)
	}
	return front
}

func (f *Fleet) holderOf(address int) int {
	if l := f.leases.Load(); l != nil {
		return orSame(l.holderOf, address)
	}
	return address
}

func orSame(moved map[int]int, i int) int {
	if to, ok := moved[i]; ok {
		return to
	}
	return i
}

// identityChange is the part of PUT /bmcs/{i} that this file serves.
type identityChange struct {
	ExchangeWith *int       `json:"exchange_with"`
	NewBoard     bool       `json:"new_board"`
	GUID         *uuid.UUID `json:"guid"`
	Serial       *string    `json:"serial"`
}

func (c identityChange) valid(f *Fleet) error {
	if other := c.ExchangeWith; other != nil && (*other < 0 || *other >= f.Len()) {
		return fmt.Errorf("exchange_with is %d: wanted a BMC from 0 to %d", *other, f.Len()-1)
	}
	return nil
}

func (c identityChange) apply(b *BMC) {
	if c.NewBoard {
		b.ReplaceBoard()
	}
	if c.GUID != nil {
		b.SetGUID(*c.GUID)
	}
	if c.Serial != nil {
		b.SetSerial(*c.Serial)
	}
	if c.ExchangeWith != nil {
		b.f.ExchangeAddresses(b.index, *c.ExchangeWith)
	}
}
