// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// confusableDisks returns a listing in which names, serial numbers and WWNs are often shared, missing or placeholders.
func confusableDisks(random *rand.Rand) (disks []map[string]any) {
	oneOf := func(values ...any) any { return values[random.IntN(len(values))] }
	for range random.IntN(7) {
		disks = append(disks, map[string]any{
			"name":               fmt.Sprint(oneOf("/dev/sd", "/dev/vd", "/dev/dm-"), random.IntN(6)),
			"size":               oneOf(1e9, 2e9),
			"tran":               oneOf("sata", "sata", nil, "fc", "usb"),
			"serial":             oneOf(nil, "unknown", "A", " a ", "B", "C", []any{"D", "A"}),
			"wwn":                oneOf(nil, nil, "0x0", "0x1", "0x2", "A"),
			"wwn_with_extension": oneOf(nil, nil, nil, "0x1", "0x11"),
		})
	}
	return disks
}

func TestAnIndexAgreesWithComparingAllDisks(t *testing.T) { // D1
	random := rand.New(rand.NewPCG(1, 0))
	for range 3000 {
		change := Change{Earlier: confusableDisks(random), Present: confusableDisks(random)}
		builtIn := where(change.Present, func(d map[string]any) bool {
			return !External(d) && !Remote(d) && Identity(d, change.Present) != nil
		})
		known := where(change.Present, func(d map[string]any) bool { return change.Before(d) != nil })

		present := NewIndex(change.Present)
		require.ElementsMatch(t, NewIndex(builtIn), present.BuiltIn())
		require.Len(t, known, present.KnownFrom(NewIndex(change.Earlier)))
	}
}
