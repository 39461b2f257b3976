// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"net/http"
	"strings"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// OpenBMC's bmcweb puts a system together from the answers of many daemons. If one fails, the status is 500, and the body has an error
// beside all that the others have said. What such a partial system shows is true, but what it lacks proves nothing.

// partialUse says whether a partial system will do for a request.
type partialUse struct {
	allowed bool
	machine node.Identity // that the caller expects
}

func (c Caller) partialUse() partialUse {
	use := partialUse{allowed: c.Partial}
	if c.Pin != nil {
		use.machine = c.Pin.Machine
	}
	return use
}

// takesPartial reports whether the answer is a partial system that counts as a success.
func (x *exchange) takesPartial() bool {
	if !x.partial.allowed || x.Method != http.MethodGet || x.in.Status != http.StatusInternalServerError {
		return false
	}

	system, _ := resource.Parse(x.in.Body) // anything else has no type
	if !strings.HasPrefix(system.Text("@odata.type"), "#ComputerSystem.") || system.Text("PowerState") == "" {
		return false
	}

	// The failure may hide that this is another machine, so there must be a value for the pin to compare (I2).
	expected := x.partial.machine
	shown := IdentityOf(system)
	return expected.IsEmpty() || expected.Shares(shown) || expected.Conflicts(shown)
}
