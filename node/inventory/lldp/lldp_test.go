// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package lldp

import (
	"math/rand/v2"
	"testing"
)

func TestShortTLVsDoNotPanic(*testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		value := []byte([]string{"", ieee8021, ieee8023}[random.IntN(3)])
		for range 1 + random.IntN(7) {
			value = append(value, byte(random.IntN(9)))
		}
		facts{}.read(tlv{random.IntN(9), value})
		facts{}.read(tlv{tlvOrganization, value})
	}
}
