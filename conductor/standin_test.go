// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/slow"
)

// enrollPlainly creates a manageable node with a port. Unless more says so, it names no interface.
func (r flowRig) enrollPlainly(i int, more string) string {
	r.t.Helper()
	name := fmt.Sprint("m", i)
	id := field(r.want(201, "POST", "nodes", simulatedNode(r.bmcs, i, name, more)), "uuid")
	r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":%q}`, id, r.bmcs.MAC(i)))
	r.move(name, "manage", "", "manageable")
	return name
}

func (r flowRig) nameRamdisk(name, wantDeploy string) {
	r.t.Helper()
	patch := fmt.Sprintf(`[{"op":"add","path":"/driver_info/deploy_kernel","value":%q},{"op":"add","path":"/driver_info/deploy_ramdisk","value":%[1]q}]`, r.url)
	r.want(200, "PATCH", "nodes/"+name, patch, `"deploy_interface":"`+wantDeploy+`"`)
}

func TestAStandInLastsOnlyUntilARamdiskIsNamed(t *testing.T) { // F5
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 3, func(c *Config) { c.Direct.Kernel, c.Direct.Ramdisk, c.Policy.AutomatedClean = "", "", true })
		free, chosen, inUse := r.enrollPlainly(0, ""), r.enrollPlainly(1, `,"deploy_interface":"fake"`), r.enrollPlainly(2, "")

		r.nameRamdisk(free, "direct")
		r.move(free, "provide", "", "available")
		assert.NotContains(t, r.want(200, "GET", "nodes/"+free+"/history?detail=true", "", "only stood in"), "were not erased")

		r.nameRamdisk(chosen, "fake")
		r.move(chosen, "provide", "", "available")

		r.move(inUse, "adopt", "", "active")
		r.nameRamdisk(inUse, "fake")
		r.want(400, "PUT", "nodes/"+inUse+"/states/provision", `{"target":"rebuild"}`, "only stood in")
		r.move(inUse, "deleted", "", "clean failed", "only stood in")
		r.move(inUse, "manage", "", "manageable")
		r.want(400, "PUT", "nodes/"+inUse+"/states/provision", `{"target":"provide"}`, "only stood in")
		r.set(inUse, "/deploy_interface", `"fake"`)
		r.move(inUse, "provide", "", "available")
	})
}

func TestWithIronicsFileNoNodeIsCleanedWithoutARamdisk(t *testing.T) { // F5
	onFakeClock(t, func(t *testing.T) {
		r := newFlowRig(t, 1, func(c *Config) {
			c.Direct.Kernel, c.Direct.Ramdisk = "", ""
			c.Policy.AutomatedClean, c.Policy.PreferReal = true, true
		})
		name := r.enrollPlainly(0, "")
		r.want(200, "GET", "nodes/"+name, "", `"deploy_interface":"direct"`, `"network_interface":"noop"`)
		r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"provide"}`, "deploy_kernel")
		r.want(201, "POST", "nodes", `{"driver":"fake-hardware"}`, `"deploy_interface":"fake"`)
	})
}
