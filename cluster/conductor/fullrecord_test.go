// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
)

// The deployment is accepted with almost no room left in the record, and the agent's lookup and heartbeats add to it.
func TestDeploymentOfAFullRecordFinishes(t *testing.T) {
	slow.Test(t, "it waits for a real conductor and an agent")
	r := newFlowRig(t, 1, func(c *Config) { c.NotificationLevel = Defaults().NotificationLevel })
	name := r.available(0, "direct")
	r.set(name, "/extra/bulk", `"`+strings.Repeat("x", 500<<10)+`"`)
	for size := 12 << 10; ; size -= slow.Size(100, 500) {
		require.Positive(t, size, "no deployment was accepted")
		code, text := ask(t, r.c, "PATCH", "/v1/nodes/"+name, fmt.Sprintf(`[{"op":"add","path":"/extra/rest","value":%q}]`, strings.Repeat("x", size)))
		if code == 200 {
			code, text = ask(t, r.c, "PUT", "/v1/nodes/"+name+"/states/provision", `{"target":"active"}`)
		}
		if code == 202 {
			require.Less(t, size, 12<<10, "the record must begin too full")
			break
		}
		require.Contains(t, text, "too large for the log")
	}
	r.settles(name, "active")
	r.runs(0, agents.System)
	r.move(name, "deleted", "", "available")
	r.want(204, "DELETE", "nodes/"+name, "")
}
