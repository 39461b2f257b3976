// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"maps"
	"testing"

	"ferrite/bmc/fake"
	"ferrite/bmc/ipmi"
	"ferrite/bmc/redfish"
	"ferrite/deploy/direct"
)

// Nodes are placed by the skills that are known before the drivers begin: they must be those of the drivers.
func TestDriversHaveTheSkillsThatNodesArePlacedBy(t *testing.T) {
	e, err := ipmi.New(ipmi.Defaults())
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := e.Close(context.Background()); err != nil {
			t.Error(err)
		}
	}()
	r := redfish.New(redfish.Defaults())
	defer r.Close(t.Context())
	all := driversOn(e, r, fake.Config{}, direct.Config{})
	if len(all) != len(skills) {
		t.Errorf("%d drivers, and skills of %d", len(all), len(skills))
	}
	for name, d := range all {
		if d.Skills == nil || d.Skills != skills[name] {
			t.Errorf("driver %s has other skills than are known before it begins", name)
		}
		for otherName, other := range all {
			if d.Name == other.Name && !maps.Equal(d.Properties, other.Properties) {
				t.Errorf("drivers %s and %s are both called %q, so its properties would be those of either", name, otherName, d.Name)
			}
		}
	}
}
