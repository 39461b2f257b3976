// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package diskimage

import (
	"bytes"
	"encoding/binary"
	"unicode/utf8"
)

// Content is what has been observed of a disk image. The zero value says that nobody has read it.
type Content struct {
	Seen   bool   `json:"seen"`   // its first bytes were read
	Format string `json:"format"` // "raw" or "qcow2"; "" = another, or it is compressed
	Size   int64  `json:"size"`   // of the disk inside, in bytes; 0 = not known
	Used   int64  `json:"used"`   // where its last partition ends, in bytes; 0 = not known
	Bare   string `json:"bare"`   // what it is, if it has no partition table; "" = it has one, or that is not known
}

// StartSize is how many bytes from the start of a disk Describe needs.
const StartSize = 68 << 10

const (
	sector    = 512
	isoVolume = 32 << 10
)

type signature struct {
	at          int
	magic, name string
}

func (s signature) matches(start []byte) bool {
	return len(start) > s.at && bytes.HasPrefix(start[s.at:], []byte(s.magic))
}

var bootRecord = signature{at: sector - 2, magic: "\x55\xaa"}

// mistakes only give the refusal a name. What is accepted depends on the partition table alone.
var mistakes = []signature{
	{isoVolume, "\x01CD001", "an ISO 9660 image for CD drives"},
	{isoVolume + 1, "BEA01", "a UDF image for DVD drives"},
	{0, "\x5d\x00\x00", "a file packed by lzma"},
	{0, "LZIP", "a file packed by lzip"},
	{0, "\x89LZO", "a file packed by lzop"},
	{0, "MSWIM", "a WIM archive"},
	{0, "07070", "a cpio archive"},
	{0, "\x7fELF", "a program or kernel"},
	{0, "XFSB", "an XFS file system"},
	{0, "hsqs", "a SquashFS file system"},
	{0, "LUKS\xba\xbe", "a LUKS volume"},
	{sector, "LABELONE", "an LVM volume"},
	{1024, "\xe2\xe1\xf5\xe0", "an EROFS file system"},
	{1080, "\x53\xef", "an ext2, ext3 or ext4 file system"},
	{65600, "_BHRfS_M", "a Btrfs file system"},
}

// Describe examines the start of a disk: StartSize bytes, or all of a smaller one. size is 0 or less if it is not known.
func Describe(start []byte, size int64) Content {
	c := Content{Seen: true, Size: max(size, 0)}
	for _, sectorSize := range []int{sector, 4096} {
		if (signature{at: sectorSize, magic: "EFI PART"}).matches(start) {
			c.Used = gptEnd(start, sectorSize)
			return c
		}
	}
	if bootRecord.matches(start) { // as in a hybrid ISO image, or a file system that boots by itself
		c.Used = mbrEnd(start)
	} else {
		c.Bare = name(start)
	}
	return c
}

func name(start []byte) string {
	for _, s := range mistakes {
		if s.matches(start) {
			return s.name
		}
	}
	switch {
	case len(bytes.Trim(start, "\x00")) == 0:
		return "a blank disk"
	case bytes.IndexByte(start, 0) < 0 && utf8.Valid(start):
		return "a text file"
	}
	return "a file of an unknown kind"
}

// mbrEnd returns the end of the last partition, or 0. An MBR does not say how large its sectors are, so the result may be too small.
func mbrEnd(start []byte) (end int64) {
	const table, entrySize, firstAt, countAt = 446, 16, 8, 12
	for at := table; at < bootRecord.at; at += entrySize {
		first, count := binary.LittleEndian.Uint32(start[at+firstAt:]), binary.LittleEndian.Uint32(start[at+countAt:])
		end = max(end, (int64(first)+int64(count))*sector)
	}
	return end
}

// gptEnd returns the end of the last partition, or 0 if the entries lie beyond start.
func gptEnd(start []byte, sectorSize int) (end int64) {
	const tableAt, lastAt, leastEntry, mostSectors = 72, 40, 128, 1 << 48
	var h struct {
		Sector      uint64
		Count, Size uint32
	}
	if _, err := binary.Decode(start[min(sectorSize+tableAt, len(start)):], binary.LittleEndian, &h); err != nil {
		return 0
	}
	at := min(h.Sector, mostSectors) * uint64(sectorSize)
	if length := uint64(h.Count) * uint64(h.Size); h.Size < leastEntry || min(length, StartSize+1)+at > uint64(min(len(start), StartSize)) {
		return 0
	}
	for range h.Count {
		if last := binary.LittleEndian.Uint64(start[at+lastAt:]); last > 0 {
			end = max(end, int64(min(last, mostSectors)+1)*int64(sectorSize))
		}
		at += uint64(h.Size)
	}
	return end
}

// Sample returns the smallest image that passes for a disk: a partition table, and one partition with data. Simulators and tests deploy it.
func Sample(data []byte) []byte {
	const entry, linux = 446, 0x83
	table := make([]byte, sector)
	table[entry+4] = linux
	binary.LittleEndian.PutUint32(table[entry+8:], 1)
	binary.LittleEndian.PutUint32(table[entry+12:], uint32(len(data)/sector))
	copy(table[bootRecord.at:], bootRecord.magic)
	return append(table, data...)
}
