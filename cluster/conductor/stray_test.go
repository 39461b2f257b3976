// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/testkit/testwait"
)

func TestAMachineInUseThatStartsTheInspectionRamdiskGetsAProblem(t *testing.T) {
	configure := func(c *Config) {
		c.Health.Interval = 15 * time.Minute
		c.Discovery.Enabled = true // an unknown card gets the ramdisk
	}
	onGateRig(t, 1, configure, func(r *guardRig) {
		const cause = "in use, but started the inspection ramdisk"
		hasProblem := func() bool { return newJobUser(r.t, r.c).selected("health=critical") == "marked" }
		r.runsTenant(0)
		r.ipmiNode("marked", 0)
		r.markInUse("marked")

		r.bmcs.BMC(0).SetBootDevice("pxe", true)
		r.bmcs.BMC(0).Restart()
		testwait.Until(r.t, "the problem", hasProblem)
		time.Sleep(20 * time.Minute) // no health check ends it
		r.want(200, "GET", "x/problems", "", cause, `"hosts":"marked"`)

		r.bmcs.BMC(0).SetBootDevice("disk", true)
		r.bmcs.BMC(0).Restart()
		r.want(200, "POST", "x/problems/close", `{"selector":"marked"}`)
		assert.False(r.t, hasProblem())
	})
}
