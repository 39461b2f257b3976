// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAChildIsListedIfItIsNamed(t *testing.T) {
	conductorWithNodes(t, 0)
	succeeds(t, "node enroll host,dpu --driver fake-hardware --yes")
	succeeds(t, "node set dpu parent_node=host")
	for _, flags := range []string{"", " --fields name,model", " --select d*", " --long -o json"} {
		assert.Contains(t, succeeds(t, "node list dpu"+flags), "dpu", flags)
	}
	assert.NotContains(t, succeeds(t, "node list"), "dpu")
}
