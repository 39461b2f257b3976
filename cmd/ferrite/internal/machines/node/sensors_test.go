// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"testing"

	"ferrite/client"
)

func TestAlarmsAreWhatSensorHealthCounts(t *testing.T) {
	for want, s := range map[string]client.Sensor{
		"true critical":       {Readable: true, States: []string{"Presence detected", "Power Supply Failure detected"}},
		"true warning":        {Readable: true, Status: new("ok"), States: []string{"Predictive Failure"}},
		"true Lower Critical": {Readable: true, Status: new("Lower Critical")},
		"false ":              {Readable: true, States: []string{"Presence detected"}},
		"false Not Available": {Status: new("Not Available")},
	} {
		if got := fmt.Sprint(alarming(s), " ", sensorStatus(s)); got != want {
			t.Errorf("%+v: found %q, wanted %q", s, got, want)
		}
	}
}
