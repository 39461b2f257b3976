// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestAHeadingThatMeansInUseIsNotLeftOut(t *testing.T) {
	for heading, want := range map[string]string{
		"In use?": "yes", "InUse": "yes", "IN-USE.": "yes", "Is in use": "yes", "Currently in use (y/n)": "yes", "In use by": "yes", "In use? Y/N": "yes",
		"*In Use*": "yes", "Ports in use": "", "Not in use": "", "Admin user": "", "extra.in_use": "", "In use since": "",
	} {
		for _, text := range []string{"name,bmc,%s\na1,192.0.2.1,yes", "- {name: a1, bmc: 192.0.2.1, %q: 'yes'}"} {
			machines, err := planMapped(fmt.Sprintf(text, heading))
			require.NoError(t, err, heading)
			assert.Equal(t, want, machines[0].InUse, heading)
		}
	}
}

func TestEnrollingAgainMarksAFreedNodeOnlyIfAllowed(t *testing.T) { // F4
	const mark = "PATCH ,PUT /maintenance"
	released := Enrolled{State: node.Manageable}
	released.Internal.Released = true
	for _, c := range []struct {
		e                  Enrolled
		use, want, allowed string
	}{
		{Enrolled{State: node.Enroll}, "yes", mark, mark},
		{Enrolled{State: node.Manageable, Retired: true, RetiredReason: "old"}, "yes", mark, mark},
		{Enrolled{State: node.CleanFailed, Maintenance: true}, "yes", "PATCH ", "PATCH "},
		{released, "yes", "warns", mark},
		{Enrolled{State: node.Available}, "available", "warns", "PUT /states/provision," + mark},
		{Enrolled{State: node.Available}, "no", "", ""},
		{Enrolled{State: node.Manageable, Retired: true, RetiredReason: node.InUsePrefix + "yes"}, "yes", "", ""},
		{Enrolled{State: node.Active}, "yes", "", ""},
		{Enrolled{State: node.Available, InstanceUUID: "i"}, Allocated, "", ""},
		{Enrolled{State: node.Deploying}, "deploying", "", ""},
		{Enrolled{State: node.Available, InstanceUUID: "i"}, "yes", "warns", "fails"},
		{Enrolled{State: node.CleanWait}, "yes", "warns", "fails"},
	} {
		records, err := Mapping{}.Read("f", strings.NewReader("name,bmc,in_use\nold,192.0.2.9,"+c.use+"\nnew,192.0.2.10,"))
		require.NoError(t, err)
		c.e.UUID, c.e.Name, c.e.Power, c.e.DriverInfo = "u", "old", "ipmitool", enrolled[0].DriverInfo
		outcome := func(allow ...Risk) string {
			machines, err := Plan(records, defaults, []Enrolled{c.e}, drivers, allow...)
			require.NoError(t, err, "one row stops no other")
			var got []string
			for _, u := range machines[0].Protection {
				got = append(got, u.Method+" "+u.Path)
			}
			if machines[0].Refusal != nil {
				got = append(got, "fails")
			} else if strings.Contains(strings.Join(Warnings(machines), ""), "old: the file says in use") {
				got = append(got, "warns")
			}
			return strings.Join(got, ",")
		}
		assert.Equal(t, []string{c.want, c.allowed}, []string{outcome(), outcome(RiskMark)}, "%+v", c)
	}
}
