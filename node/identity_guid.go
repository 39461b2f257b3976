// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"encoding/hex"
	"slices"
	"strings"
)

// GUID is the number that a BMC gives for its machine, in the order in which it is written. The zero value is none.
type GUID [16]byte

// ParseGUID reads a GUID with or without hyphens and braces. Anything else gives none.
func ParseGUID(text string) GUID {
	raw, err := hex.DecodeString(strings.ReplaceAll(strings.Trim(text, "{} "), "-", ""))
	if err != nil || len(raw) != len(GUID{}) {
		return GUID{}
	}
	return GUID(raw)
}

// IsZero reports whether there is no GUID.
func (g GUID) IsZero() bool { return g == GUID{} }

// String returns the usual form with hyphens.
func (g GUID) String() string {
	digits := hex.EncodeToString(g[:])
	return digits[:8] + "-" + digits[8:12] + "-" + digits[12:16] + "-" + digits[16:20] + "-" + digits[20:]
}

// MarshalText implements encoding.TextMarshaler.
func (g GUID) MarshalText() ([]byte, error) { return []byte(g.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (g *GUID) UnmarshalText(text []byte) error {
	*g = ParseGUID(string(text))
	return nil
}

// Swapped converts between the written order and that of SMBIOS, whose first three fields are little-endian.
func (g GUID) Swapped() GUID {
	slices.Reverse(g[:4])
	slices.Reverse(g[4:6])
	slices.Reverse(g[6:8])
	return g
}

// reversed converts between the written order and that of the IPMI specification.
func (g GUID) reversed() GUID {
	slices.Reverse(g[:])
	return g
}

// Is reports whether two GUIDs are the same in any byte order. BMCs use three orders, and some change theirs with an update.
func (g GUID) Is(other GUID) bool {
	if g == other {
		return true
	}
	spellings := g.spellings()
	return slices.Contains(spellings[:], other)
}

// spellings returns what a GUID becomes when it is sent in one of the three orders and read in another.
func (g GUID) spellings() [6]GUID {
	swapped := g.Swapped()
	return [...]GUID{g, swapped, g.reversed(), g.reversed().Swapped(), swapped.reversed(), swapped.reversed().Swapped()}
}

// factoryGUIDs are known to be on many machines.
var factoryGUIDs = []GUID{
	ParseGUID("03000200-0400-0500-0006-000700080009"), // boards with AMI's firmware
	ParseGUID("4c4c4544-0000-2010-8020-80c04f202020"), // a Dell board without a service tag
	ParseGUID("01020304-0506-0708-090a-0b0c0d0e0f10"), // OpenBMC, until it has found its machine's
	ParseGUID("01020304-0506-0708-090a-0b0c0d0e0f11"), // older OpenBMC
	ParseGUID("00010203-0405-0607-0809-0a0b0c0d0e0f"),
	ParseGUID("07090201-0103-0301-0807-060504030201"),
	ParseGUID("11111111-2222-3333-4444-555555555555"),
	ParseGUID("12345678-1234-5678-90ab-cddeefaabbcc"),
}

// isFactoryGUID has all spellings of factoryGUIDs, because each IPMI login looks its GUID up.
var isFactoryGUID = func() map[GUID]bool {
	all := map[GUID]bool{}
	for _, g := range factoryGUIDs {
		for _, spelling := range g.spellings() {
			all[spelling] = true
		}
	}
	return all
}()

// OrNone returns the GUID, or none if it is a placeholder: a factory's default, or one byte over and over.
func (g GUID) OrNone() GUID {
	varies := slices.ContainsFunc(g[:], func(b byte) bool { return b != g[0] })
	if !varies || isFactoryGUID[g] {
		return GUID{}
	}
	return g
}
