// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"slices"
	"strconv"
	"strings"
)

// FRU is the memory in which a BMC keeps the description of its machine.
type FRU struct {
	Data   []byte // nil = the BMC has none
	Words  bool   // offsets and counts are in units of two bytes
	Chunk  int    // most bytes in one answer; 0 = 32
	Code   byte   // completion code of every read, like 0x81 for "busy"; 0 = it succeeds
	Silent bool   // reads get no answer
}

// SetFRU replaces the FRU that follows from the machine's Hardware.
func (b *BMC) SetFRU(f FRU) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.fru = &f
}

// FRUData encodes a board area and a product area (Platform Management FRU Information Storage Definition, sections 8, 11 and 12).
func (h Hardware) FRUData() []byte {
	return h.fruWith(fruArea([]byte{1, 0, 0}, h.Vendor, h.Model, "", "", h.Serial, "", ""))
}

// UnicodeFRUData is FRUData with a product area in German, whose texts have two bytes a character (section 13).
func (h Hardware) UnicodeFRUData() []byte {
	const german = 22
	wide := func(text string) string {
		return strings.Join(strings.Split(text[:min(len(text), 31)], ""), "\x00") + "\x00"
	}
	return h.fruWith(fruArea([]byte{1, 0, german}, wide(h.Vendor), wide(h.Model), "", "", wide(h.Serial), "", ""))
}

func (h Hardware) fruWith(product []byte) []byte {
	board := fruArea([]byte{1, 0, 0, 0, 0, 0}, h.Vendor, "Mainboard", "MB-"+h.Serial, "", "")
	header := []byte{1, 0, 0, 1, byte(1 + len(board)/8), 0, 0}
	return slices.Concat(header, []byte{-sum(header)}, board, product)
}

func fruArea(area []byte, fields ...string) []byte {
	const text, end = 0xc0, 0xc1
	for _, f := range fields {
		if f = f[:min(len(f), 63)]; len(f) == 1 { // its length byte would be the end mark
			f += " "
		}
		area = append(append(area, text|byte(len(f))), f...)
	}
	area = append(area, end)
	area = append(area, make([]byte, 7-len(area)%8)...)
	area[1] = byte(len(area)/8 + 1)
	return append(area, -sum(area))
}

// fruCommand is Get FRU Inventory Area Info or Read FRU Data (IPMI 34.1 and 34.2).
func (b *BMC) fruCommand(cmd byte, d, out []byte) (byte, int) {
	f, shift := b.fru, 0
	if f == nil {
		f = &FRU{Data: b.f.Hardware(b.index).OrPlain(b.index).FRUData()}
	}
	if f.Words {
		shift = 1
	}
	switch info := cmd == 0x10; {
	case info && len(d) != 1, !info && len(d) != 4:
		return ccLength, 0
	case d[0] != 0 || f.Data == nil:
		return ccAbsent, 0
	case info:
		return ok, copy(out, []byte{byte(len(f.Data)), byte(len(f.Data) >> 8), byte(shift)})
	case f.Silent || f.Code != ok:
		b.silent = f.Silent
		return f.Code, 0
	}
	offset, count := int(le.Uint16(d[1:]))<<shift, int(d[3])<<shift
	switch {
	case count > 32 || f.Chunk > 0 && count > f.Chunk:
		return ccTooMany, 0
	case offset >= len(f.Data):
		return ccParameterRange, 0
	}
	n := copy(out[1:1+count], f.Data[offset:])
	out[0] = byte(n >> shift)
	return ok, 1 + n
}

// revision is the BMC's version as Get Device ID has it: a binary number and two decimal digits.
func (b *BMC) revision() (major, minor byte) {
	parts := append(strings.Split(b.f.Hardware(b.index).OrPlain(b.index).BMC, "."), "")
	x, _ := strconv.ParseUint(parts[0], 10, 7)
	y, _ := strconv.ParseUint(parts[1], 16, 8)
	return byte(x), byte(y)
}
