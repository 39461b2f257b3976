// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package recording

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
)

// The layout of a FRU, in which IPMI keeps serial numbers (Platform Management FRU Information Storage Definition, sections 8 to 13).
const (
	netStorage, cmdFRUInfo, cmdReadFRU = 0x0a, 0x10, 0x11

	fruUnit   = 8 // bytes; of the header, of offsets and of lengths
	fruSize   = 2<<16 + 1<<9
	plainType = 0xc0
	endMark   = 0xc1
)

// fruArea describes an area that the driver reads. A field that it does not list is overwritten.
type fruArea struct {
	pointer    int   // the byte of the header that has its offset
	firstField int   // offset in the area
	public     []int // the fields with maker, model, part number and version
	serials    []int // those with serial number and asset tag
}

var fruAreas = []fruArea{
	{pointer: 3, firstField: 6, public: []int{0, 1, 3}, serials: []int{2}},       // board
	{pointer: 4, firstField: 3, public: []int{0, 1, 2, 3}, serials: []int{4, 5}}, // product
}

// maskFRU puts the FRU together from its parts, because a field may lie across two of them. It builds a new one from what it understands,
// and puts the parts of that into the answers. All other bytes become zero.
func (m *masker) maskFRU(all []IPMI) {
	image, clean := make([]byte, fruSize), make([]byte, fruSize)
	eachFRUPart(all, func(offset int, part []byte) { copy(image[offset:], part) })
	copy(clean, image[:fruUnit])
	for _, a := range fruAreas {
		if start := int(image[a.pointer]) * fruUnit; start > 0 {
			copy(clean[start:], image[start:start+2]) // version and length, which decide what is read next
			copy(clean[start:], m.maskArea(a, image[start:start+int(image[start+1])*fruUnit]))
		}
	}
	eachFRUPart(all, func(offset int, part []byte) { copy(part, clean[offset:]) })
}

func eachFRUPart(all []IPMI, do func(offset int, part []byte)) {
	shift := 0 // 1 if the device counts in words
	for _, x := range all {
		switch {
		case bytes.HasPrefix(x.Request, []byte{netStorage, cmdFRUInfo}) && len(x.Answer) > 3:
			shift = int(x.Answer[3] & 1)
		case bytes.HasPrefix(x.Request, []byte{netStorage, cmdReadFRU}) && len(x.Answer) > 2:
			do(int(binary.LittleEndian.Uint16(x.Request[3:]))<<shift, x.Answer[2:])
		}
	}
}

// maskArea returns an area with a right checksum, or nil for a damaged one.
func (m *masker) maskArea(a fruArea, area []byte) []byte {
	if len(area) == 0 || sum(area) != 0 {
		return nil
	}
	last := len(area) - 1
	clean := make([]byte, len(area))
	at := copy(clean, area[:a.firstField])
	for field := 0; at < last && area[at] != endMark; field++ {
		end := at + 1 + int(area[at]&0x3f)
		if end > last {
			return nil
		}
		value := string(area[at+1 : end])
		switch {
		case slices.Contains(a.public, field) || len(value) < 2:
			copy(clean[at:], area[at:end])
		case slices.Contains(a.serials, field):
			putText(clean[at:end], m.serial(strings.TrimRight(value, "\x00")))
		default:
			putText(clean[at:end], "")
		}
		at = end
	}
	clean[at] = endMark
	clean[last] = -sum(clean[:last])
	return clean
}

// putText makes a field one of plain text with the same length.
func putText(field []byte, text string) {
	field[0] = plainType | byte(len(field)-1)
	copy(field[1:], text+strings.Repeat(" ", len(field)))
}

func sum(all []byte) (total byte) {
	for _, b := range all {
		total += b
	}
	return total
}
