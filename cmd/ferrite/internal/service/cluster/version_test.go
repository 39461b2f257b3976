// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
)

func TestEachWaitingFeatureHasALine(t *testing.T) {
	v := &client.ClusterVersion{Summary: "the cluster version is 7", Waiting: []string{"records of erasures", "keeping machines off"}}
	assert.Equal(t, "The cluster version is 7; not in use yet: 2 features.\n  - records of erasures\n  - keeping machines off\n", versionLines(v))
}
