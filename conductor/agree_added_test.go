// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"strings"
	"testing"

	"ferrite/cluster/clustertest"
	"ferrite/conductor/agreement"
	"ferrite/internal/clusterversion"
	"ferrite/internal/slow"
)

// What version 0.1.0 writes with its default settings.
const releasedSettings = `{"Valid":10000000000,"HardwareTypes":["fake-hardware","ipmi"],"Enabled":{"bios":["no-bios","fake"],` +
	`"boot":["ipxe","pxe","http-ipxe","http","fake"],"console":["no-console","fake"],"deploy":["fake","direct","autodetect","ramdisk"],` +
	`"firmware":["no-firmware","fake"],"inspect":["no-inspect","agent","fake"],"management":["ipmitool","noop","fake"],"network":["noop","flat"],` +
	`"power":["ipmitool","fake"],"raid":["no-raid","agent","fake"],"rescue":["no-rescue","agent","fake"],"storage":["noop","cinder","fake"],` +
	`"vendor":["ipmitool","no-vendor","fake"]}}`

func TestDefaultsAgreeWithThoseOfTheRelease(t *testing.T) { // L4
	c := &Conductor{cfg: Defaults()}
	if _, what := c.agreed().Differ([]byte(releasedSettings), clusterversion.Common); what != "" {
		t.Errorf("a released conductor is refused: %s", what)
	}
	if ours, _ := json.Marshal(c.agreed().Released()); string(ours) != releasedSettings {
		t.Errorf("a released conductor would refuse %s", ours)
	}
}

func TestAddedNamesMustAgreeBelowVersion3(t *testing.T) { // L4
	slow.Test(t, "it waits for real conductors")
	first := several(t, 1, func(_ int, c *Config) { c.Bounds.KeepOldFormats = true })[0]
	if r, _ := first.store.Get(agreement.Key); strings.Contains(string(r.Value.([]byte)), "redfish") {
		t.Errorf("the record that 0.1.0 reads is %s", r.Value)
	}
	second := oneOf(t, clustertest.NewNetwork(), "c2", first.membership.Addr())
	stop(t, start(t, second))
	second.Policy.HardwareTypes = []string{"ipmi", "fake-hardware"}
	c, err := Start(t.Context(), second)
	if err == nil {
		stop(t, c)
	}
	if err == nil || !strings.Contains(err.Error(), "enabled_hardware_types includes redfish there and none here") {
		t.Errorf("a member that returns without redfish: %v", err)
	}
}
