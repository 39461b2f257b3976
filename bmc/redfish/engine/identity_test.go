// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAnUnchangedIdentityIsNotParsedAgain(t *testing.T) { // I1, P1
	x := newExchange(http.MethodGet, "/")
	defer x.free()
	var shown shownIdentity
	for _, serial := range []string{"S1", "S2"} {
		x.in.Body = []byte(`{"PowerState":"On","UUID":"8a95d198-7f46-11e5-bf8b-08002704d48e","SerialNumber":"` + serial + `"}`)
		_, _, err := x.scan.State(x.in.Body)
		require.NoError(t, err)
		assert.Zero(t, testing.AllocsPerRun(100, func() { shown.update(x) }))
		assert.Equal(t, serial, shown.Serial)
		assert.NotZero(t, shown.GUID)
	}
}
