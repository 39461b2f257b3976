// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestKeysThatOnlyEarlierReleasesSendMeanNothing(t *testing.T) {
	got, err := decode([]byte(`{"n":"c1","s":"1a","t":"2b","w":"3c"}`), "c1")
	require.NoError(t, err)
	require.Equal(t, metadata{Member: Member{Name: "c1"}}, got)
}
