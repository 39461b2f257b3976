// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import "time"

// TroubleKind says what is wrong with a member's disk or data. The names are in metrics and in the API.
type TroubleKind string

// Kinds of trouble.
const (
	// DiskHung means that a read or write of the disk has not returned for too long.
	DiskHung TroubleKind = "hung"
	// DataDamaged means that a part of the data folder is damaged, and that no good copy is in its place yet.
	DataDamaged TroubleKind = "damaged"
	// DataDisputed means that digests differ, and that it is not known whose data is right. The member keeps serving.
	DataDisputed TroubleKind = "disputed"
)

// TroubleKinds lists all kinds of trouble.
var TroubleKinds = []TroubleKind{DiskHung, DataDamaged, DataDisputed}

// Summary describes the kind in a clause about a conductor. It names no file, so anybody may read it.
func (k TroubleKind) Summary() string {
	switch k {
	case DiskHung:
		return "its disk hangs"
	case DataDamaged:
		return "its data is damaged"
	case DataDisputed:
		return "the digest of its data is disputed"
	}
	return "its disk has trouble of the kind " + string(k) // from a newer version
}

// NextStep tells an operator what to do about a conductor with this kind of trouble.
func (k TroubleKind) NextStep() string {
	switch k {
	case DiskHung:
		return "check its disk and the kernel's log; it returns by itself when the disk does (docs/guides/TROUBLESHOOTING.md)"
	case DataDamaged:
		return "it repairs itself from a sound copy; if this lasts, read its log and check its disk (docs/guides/TROUBLESHOOTING.md)"
	case DataDisputed:
		return "keep all data folders, read its log, and find out whose data is right (docs/guides/TROUBLESHOOTING.md)"
	}
	return "read its log (docs/guides/TROUBLESHOOTING.md)"
}

// Trouble is what is wrong with a member's disk or data. The zero value means that nothing is.
type Trouble struct {
	Kind TroubleKind `json:",omitempty"`
	Text string      `json:",omitempty"` // the cause, and what happens next; it may name files
}

// Disables reports whether the member is not ready, and cannot stand in for another one.
func (t Trouble) Disables() bool { return t.Kind == DiskHung || t.Kind == DataDamaged }

// Upkeep is what a store has done to keep its data sound.
type Upkeep struct {
	Scrubbed time.Time // when the whole folder was last read and found sound; zero = not since the start
	Repaired time.Time // when the last repair ended; zero = none since the start
	Repairs  uint64    // that have ended since the start
}
