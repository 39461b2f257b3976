// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"
)

// Every commit of a node carries its disks, so they are packed into text: a line for the list, and one for each disk.
//
// A disk's line has a character for its content, one for its marks, and then its fields, each ended by a tab. A field is
// empty if it equals that of the disk before, and empty fields at the end are left out. Any other field begins with
// the length of the prefix that it shares with that one.

// MaxDisksBytes bounds a record. It has room for about 500 disks.
const MaxDisksBytes = 32 << 10

const (
	packedZero    = '?' // numbers are characters from here on, because JSON escapes few of them
	longestPrefix = '~' - packedZero
	packedFields  = 15
	sameAsSibling = " " // a field repeats another one of its disk; no value is a space
)

// The flags of a list.
const (
	listInspected = 1 << iota
	listPartial
	listUnerased // spares the watchers of all nodes the unpacking
)

func (d *Disk) fields() (all [packedFields]*string) {
	device := d.Fields()
	copy(all[:], device[:])
	copy(all[len(device):], []*string{&d.FirstName, &d.FirstHCTL, &d.Pins})
	return all
}

// siblings returns the fields that mostly repeat another, each with that one.
func (d *Disk) siblings() [3][2]*string {
	return [3][2]*string{{&d.LongWWN, &d.WWN}, {&d.FirstName, &d.Name}, {&d.FirstHCTL, &d.HCTL}}
}

// Pack returns the record. If it would be too large, disks are left out, the plain ones first.
func (l DiskList) Pack() Disks {
	if len(l.Disks) == 0 {
		return ""
	}
	packed := l.pack()
	if len(packed) <= MaxDisksBytes {
		return packed
	}

	l.Partial = true
	l.Disks = slices.Clone(l.Disks)
	slices.SortStableFunc(l.Disks, func(a, b Disk) int { return cmp.Compare(b.weight(), a.weight()) })
	packed = l.pack()
	packed = packed[:min(len(packed), MaxDisksBytes)]
	return packed[:strings.LastIndexByte(string(packed), '\n')+1]
}

func (d *Disk) weight() int {
	switch {
	case d.Content == DiskImage:
		return 2
	case d.Pins != "" || d.Has(DiskMissed|DiskUnplanned):
		return 1
	default:
		return 0
	}
}

func (l DiskList) flags() (flags byte) {
	if l.Inspected {
		flags |= listInspected
	}
	if l.Partial {
		flags |= listPartial
	}
	if slices.ContainsFunc(l.Disks, func(d Disk) bool { return d.unerased() }) {
		flags |= listUnerased
	}
	return flags
}

func (l DiskList) pack() Disks {
	text := make([]byte, 0, 2<<10)
	text = append(text, packedZero+l.flags(), packedZero+byte(l.Arrays))
	text = append(text, l.Hints+"\t"+l.NameHints+"\n"...)

	var previous [packedFields]string
	for _, disk := range l.Disks {
		for _, pair := range disk.siblings() {
			if *pair[0] == *pair[1] {
				*pair[0] = sameAsSibling
			}
		}

		text = append(text, packedZero+byte(disk.Content), packedZero+byte(disk.Marks))
		end := len(text)
		for k, field := range disk.fields() {
			if *field != previous[k] {
				text = appendAfter(text, previous[k], *field)
				end = len(text)
			}
			text = append(text, '\t')
			previous[k] = *field
		}
		text = append(text[:end], '\n')
	}
	return Disks(text)
}

func appendAfter(text []byte, previous, value string) []byte {
	shared := 0
	most := min(len(previous), len(value), longestPrefix)
	for shared < most && previous[shared] == value[shared] && value[shared] < utf8.RuneSelf {
		shared++
	}
	return append(append(text, packedZero+byte(shared)), value[shared:]...)
}

func (d Disks) flags() byte {
	if d == "" {
		return 0
	}
	return d[0] - packedZero
}

// Unpack returns the list, which the caller may change.
func (d Disks) Unpack() (l DiskList) {
	head, lines, _ := strings.Cut(string(d), "\n")
	if len(head) < 2 {
		return l
	}
	l.Inspected = d.flags()&listInspected != 0
	l.Partial = d.flags()&listPartial != 0
	l.Arrays = ArrayChange(head[1] - packedZero)
	l.Hints, l.NameHints, _ = strings.Cut(head[2:], "\t")

	l.Disks = make([]Disk, 0, strings.Count(lines, "\n"))
	var running Disk
	for line := range strings.SplitSeq(lines, "\n") {
		if len(line) < 2 {
			break
		}
		running.readLine(line)
		disk := running
		for _, pair := range disk.siblings() {
			if *pair[0] == sameAsSibling {
				*pair[0] = *pair[1]
			}
		}
		l.Disks = append(l.Disks, disk)
	}
	return l
}

// readLine turns a disk into the next one.
func (d *Disk) readLine(line string) {
	d.Content = DiskContent(line[0] - packedZero)
	d.Marks = DiskMarks(line[1] - packedZero)

	rest := line[2:]
	for _, field := range d.fields() {
		var packed string
		packed, rest, _ = strings.Cut(rest, "\t")
		if packed != "" {
			shared := min(int(packed[0]-packedZero), len(*field))
			*field = (*field)[:shared] + packed[1:]
		}
	}
}
