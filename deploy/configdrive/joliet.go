// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package configdrive

import (
	"bytes"
	"encoding/binary"
	"errors"
)

// relink repairs the Joliet half of an image, which Windows reads. The library's folders there point to those of the other half, so that
// all names but the first folder's are garbage; its path table has the right locations. Where nothing is wrong nothing changes.
func relink(iso []byte) error {
	le := binary.LittleEndian
	var volume []byte
	for at := 17 * sector; at+sector <= len(iso) && iso[at] != 0xff; at += sector { // 0xff ends the descriptors
		if iso[at] == 2 {
			volume = iso[at : at+sector]
		}
	}
	if volume == nil {
		return errors.New("it has no Joliet volume")
	}
	table, err := part(iso, le.Uint32(volume[140:]), le.Uint32(volume[132:]))
	if err != nil {
		return err
	}
	var folders []uint32 // places, in the order of the table
	for len(table) >= 8 {
		size, place, parent := int(table[0]), le.Uint32(table[2:]), int(le.Uint16(table[6:]))
		next := 8 + size + size%2
		if next > len(table) {
			return errors.New("its path table is cut short")
		}
		folders = append(folders, place)
		if len(folders) > 1 {
			if parent < 1 || parent >= len(folders) {
				return errors.New("its path table names a folder before its parent")
			}
			if err := link(iso, folders[parent-1], table[8:8+size], place); err != nil {
				return err
			}
		}
		table = table[next:]
	}
	return nil
}

// link points a folder's record at its location.
func link(iso []byte, parent uint32, name []byte, place uint32) error {
	self, err := part(iso, parent, sector)
	if err != nil {
		return err
	}
	to, err := part(iso, place, sector)
	if err != nil {
		return err
	}
	for r := self; len(r) > 33 && r[0] > 33 && int(r[0]) <= len(r); r = r[r[0]:] {
		const folder = 2
		if r[25]&folder != 0 && 33+int(r[32]) <= int(r[0]) && bytes.Equal(r[33:33+int(r[32])], name) {
			binary.LittleEndian.PutUint32(r[2:], place)
			binary.BigEndian.PutUint32(r[6:], place)
			copy(r[10:18], to[10:18]) // its size, as its own first record has it
			return nil
		}
	}
	return errors.New("a folder of its path table has no record")
}

// part is some bytes of an image from a sector on.
func part(iso []byte, place, size uint32) ([]byte, error) {
	from := uint64(place) * sector
	if from+uint64(size) > uint64(len(iso)) {
		return nil, errors.New("it leads behind its end")
	}
	return iso[from : from+uint64(size)], nil
}
