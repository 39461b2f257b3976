// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"encoding/json"
	"testing"
)

func TestVersionsOfHardwareManagersKeepTheirTypes(t *testing.T) {
	const versions = `{"a":"1.0","b":1,"c":null,"d":[1,2],"e":20260101120000123456}`
	c := Command{Name: "get_clean_steps", Status: Succeeded, Result: json.RawMessage(`{"clean_steps":{},"hardware_manager_version":` + versions + `}`)}
	o, err := c.Offer()
	if back, _ := json.Marshal(o.Managers); err != nil || string(back) != versions {
		t.Errorf("found %s and %v, wanted %s", back, err, versions)
	}
}
