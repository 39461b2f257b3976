// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fwversion

import (
	"cmp"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOrder(t *testing.T) {
	rising := []string{"", "A9", "a10", "B01", "1", "2.1", "2.1a", "2.1B", "2.1.1", "2.9", "2.10", "10", "99999999999999999999998", "99999999999999999999999"}
	for i, a := range rising {
		for j, b := range rising {
			assert.Equal(t, cmp.Compare(i, j), Compare(a, b), "%q and %q", a, b)
		}
	}
	assert.Zero(t, Compare("7.00.00.00", "7"))
}

func TestAPlainNumberIsComparedWithTheNumberInAVersion(t *testing.T) {
	for _, row := range []struct {
		reported, written string
		want              int
	}{
		{"U30 v2.54 (04/2022)", "2.54", 0},
		{"iLO 5 v2.72", "3.0", -1},
		{"iLO 5 v2.72", "iLO 5 v2.8", 1},
		{"IVE164L-2.80", "v2.70", 1},
		{"2.72 Sep 04 2022", "2.72 Sep 04 2022", 0},
		{"v12", "9", 1},
		{"3.4a", "3.4", 1},
	} {
		assert.Equal(t, row.want, CompareTo(row.reported, row.written), "%+v", row)
	}
}
