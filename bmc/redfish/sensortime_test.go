// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"fmt"
	"testing"
	"time"
)

func TestSlowBMCGivesTheSensorsThatWereReadInTime(t *testing.T) {
	const sensor = `{"Id":"t","ReadingUnits":"Cel","Reading":30}`
	members := "</t>"
	for i := range 99 {
		members += fmt.Sprintf(",</t?%d>", i)
	}
	r, requests := treeRig(t, smallTree(map[string]any{
		"/Chassis": `{"Members":[</c>,</gpu>]}`, "/c": `{"Id":"c","Sensors":</Sensors>}`, "/gpu": `{"Id":"gpu","Sensors":</Sensors>}`,
		"/Sensors": `{"Members":[` + members + `]}`, "/t": sensor,
	}))
	equal(t, "sensors and drives in time", len(must(r.Sensors(t.Context(), r.n)).All), 201)

	r.driver = newDriver(t, func(c *Config) { c.SensorTime = time.Nanosecond })
	requests.Store(0)
	all := must(r.Sensors(t.Context(), r.n))
	equal(t, "the first sensor and the drive", len(all.All), 2)
	says(t, all.Missing, "sensors: some were left out")
	says(t, all.Missing, "chassis: some were left out")
	if n := requests.Load(); n > 30 {
		t.Errorf("%d requests, wanted at most 30", n)
	}
}
