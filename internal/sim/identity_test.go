// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAnAddressLeadsToTheBMCThatHasItNow(t *testing.T) {
	cfg := Defaults()
	cfg.BMCs, cfg.Listen = 3, "0.0.0.0:0"
	f, err := New(cfg)
	require.NoError(t, err)
	defer f.Close()
	first := f.Addr(0)
	f.ExchangeAddresses(0, 1)
	f.ExchangeAddresses(1, 2)
	assert.Equal(t, first, f.Addr(2))
	for i := range f.Len() {
		assert.Same(t, f.BMC(i), f.find(f.Addr(i).Addr()))
	}
}
