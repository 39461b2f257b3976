// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/simcloud"
)

func TestTheBytesOfAllPagesOfAListAreBounded(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		r.cloud.SetPageSize(1)
		for range 3 {
			r.cloud.AddPort(simcloud.Port{NetworkID: r.networks["tenant"], Description: strings.Repeat("x", maxListedBytes/3)})
		}
		_, err := list[port](r.Context(), r.driver.client, "ports", url.Values{})
		require.ErrorContains(r, err, "or 4 MiB")
	})
}
