// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package founding

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/cluster"
)

func TestOnlyAnOutdatedConductorAtWorkRefusesAStart(t *testing.T) { // L1
	members := []cluster.Member{{Name: "c1"}, {Name: "c2", Outdated: true, Joining: true}}
	require.NoError(t, outdatedAtWork(cluster.NewView(1, members)))

	members = append(members, cluster.Member{Name: "c3", Outdated: true}, cluster.Member{Name: "c4", Outdated: true, Cut: true})
	require.ErrorContains(t, outdatedAtWork(cluster.NewView(2, members)), "a release before 0.10.0 runs on c3 and c4,")
}
