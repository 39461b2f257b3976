// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestNodesThatCannotBeCleanedAreListedInAnyState(t *testing.T) { // F1
	onGateRig(t, 4, nil, func(r *guardRig) {
		for i := range 4 {
			name := installable(r.t, r.c, r.bmcs, i)
			r.set(name, "/inspect_interface", `"agent"`)
			r.move(name, "inspect", "", "manageable")
		}
		r.move("m1", "provide", "", "available")
		r.set("m2", "/instance_info", r.instance())
		r.move("m2", "adopt", "", "active")
		r.set("m2", "/protected", "true")
		r.want(200, "GET", "x/uncleanable", "", `"checked":4`, `"nodes":[]`)

		for _, name := range []string{"m0", "m1", "m2"} {
			r.set(name, "/properties/skip_block_devices", `[{"model":"IDSDM"}]`)
		}
		all := r.want(200, "GET", "x/uncleanable", "", `"node":"m0","kind":"protected disks"`, `"node":"m1"`, `"node":"m2"`, "IDSDM")
		assert.NotContains(r.t, all, "m3")
		r.want(200, "GET", "x/uncleanable?marker="+r.record("m1").UUID, "", `"checked":2`)
		r.want(404, "GET", "x/uncleanable?marker=gone", "")
		r.ask(400, "m0", "provide", "", "IDSDM")
	})
}
