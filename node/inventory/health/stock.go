// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/node"
)

// Count is how much of one kind of part an inventory lists.
type Count struct {
	// Basis says how it was counted. Only counts with the same basis are compared: an agent sees a RAID volume where a BMC sees two disks.
	Basis   string
	Amount  int      // megabytes of memory, or else parts
	Serials []string `json:",omitzero"`
}

// Edition changes when a node's inventory may have. It follows from the node's record, whereas the inventory is on the disk.
type Edition struct {
	Inspected int64 `json:",omitzero"` // Unix nanoseconds
	MemoryMB  int   `json:",omitzero"`
}

// Inventory is the countable parts of a machine. A kind that is left out is unknown.
type Inventory struct {
	Edition Edition
	Serial  string // of the machine
	Counts  map[Kind]Count
}

// Stock is what a machine has had, and what it has where that is less.
type Stock struct {
	Serial string         `json:",omitzero"`
	Had    map[Kind]Count `json:",omitzero"`
	Short  map[Kind]Count `json:",omitzero"`
}

const (
	// memorySlack is less than any memory module, and more than what firmware versions differ in reserving.
	memorySlack = 1536 // MB
	maxSerials  = 64
)

// after compares an inventory with the earlier ones. A part that was exchanged for another is not missing.
func (s Stock) after(now Inventory) Stock {
	if now.Serial = clip(now.Serial, maxName); s.Serial != "" && now.Serial != "" && s.Serial != now.Serial {
		s = Stock{} // another machine
	}
	had, short := map[Kind]Count{}, map[Kind]Count{}
	maps.Copy(had, s.Had)
	maps.Copy(short, s.Short)
	for kind, count := range now.Counts {
		count.Serials = slices.Clone(count.Serials[:min(len(count.Serials), maxSerials)])
		for i, serial := range count.Serials {
			count.Serials[i] = clip(serial, maxName/2)
		}
		slices.Sort(count.Serials)
		slack := 0
		if kind == Memory {
			slack = memorySlack
		}
		_, wasShort := short[kind]
		switch before := had[kind]; {
		case before.Basis == count.Basis && count.Amount < before.Amount-slack:
			short[kind] = count
		case before.Basis == count.Basis, !wasShort: // another way of counting cannot show that the part is back
			had[kind] = count
			delete(short, kind)
		}
	}
	if len(had) == 0 {
		return Stock{}
	}
	if s.Had, s.Short = had, short; len(short) == 0 {
		s.Short = nil
	}
	if now.Serial != "" {
		s.Serial = now.Serial
	}
	return s
}

// accept makes what the machine has of a kind the amount that is expected.
func (s Stock) accept(kind Kind) Stock {
	if count, short := s.Short[kind]; short {
		s.Had, s.Short = maps.Clone(s.Had), maps.Clone(s.Short)
		s.Had[kind] = count
		if delete(s.Short, kind); len(s.Short) == 0 {
			s.Short = nil
		}
	}
	return s
}

func (s Stock) faults() (all []Fault) {
	for kind, has := range s.Short {
		had := s.Had[kind]
		f := Fault{
			ID: string(kind), Kind: kind, Condition: Missing, Severity: node.HealthCritical,
			Text: fmt.Sprintf("The last inventory has %d, and an earlier one had %d.", has.Amount, had.Amount),
		}
		if kind == Memory {
			f.Text = fmt.Sprintf("The last inventory has %d GiB, and an earlier one had %d GiB.", has.Amount>>10, had.Amount>>10)
		}
		f.Serial = strings.Join(slices.DeleteFunc(slices.Clone(had.Serials), func(serial string) bool { return slices.Contains(has.Serials, serial) }), ", ")
		all = append(all, f)
	}
	return all
}
