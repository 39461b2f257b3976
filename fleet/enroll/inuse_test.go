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

func TestEnrollingAgainProtectsTheNodeOrFails(t *testing.T) {
	const mark = "PATCH ,PUT /maintenance"
	for _, c := range []struct {
		e         Enrolled
		use, want string
	}{
		{Enrolled{State: node.Enroll}, "yes", mark},
		{Enrolled{State: node.Manageable, Retired: true, RetiredReason: "old"}, "yes", mark},
		{Enrolled{State: node.CleanFailed, Maintenance: true}, "yes", "PATCH "},
		{Enrolled{State: node.Available}, "available", "PUT /states/provision," + mark},
		{Enrolled{State: node.Available}, "no", ""},
		{Enrolled{State: node.Manageable, Retired: true, RetiredReason: node.InUsePrefix + "yes"}, "yes", ""},
		{Enrolled{State: node.Active}, "yes", ""},
		{Enrolled{State: node.Available, InstanceUUID: "i"}, Allocated, ""},
		{Enrolled{State: node.Deploying}, "deploying", ""},
		{Enrolled{State: node.Available, InstanceUUID: "i"}, "yes", "fails"},
		{Enrolled{State: node.CleanWait}, "yes", "fails"},
	} {
		records, err := Mapping{}.Read("f", strings.NewReader("name,bmc,in_use\nold,192.0.2.9,"+c.use))
		require.NoError(t, err)
		c.e.UUID, c.e.Name, c.e.Power, c.e.DriverInfo = "u", "old", "ipmitool", enrolled[0].DriverInfo
		machines, err := Plan(records, defaults, []Enrolled{c.e}, drivers)
		var got []string
		for _, u := range machines[0].Protection {
			got = append(got, u.Method+" "+u.Path)
		}
		if err != nil {
			got = append(got, "fails")
		}
		assert.Equal(t, c.want, strings.Join(got, ","), "%+v", c)
	}
}
