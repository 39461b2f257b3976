// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
)

// The reboot that a BMC's step needs brings the agent back for the steps behind it, and the BMC's RAID goes before the agent's.
func TestOutOfBandStepsBetweenThoseOfAnAgent(t *testing.T) {
	slow.Test(t, "it waits for real conductors")
	cfg := settings(t)
	url, _ := image(t)
	cfg.Boot.Listen, cfg.Direct.Kernel, cfg.Direct.Ramdisk = "127.0.0.1:0", url, url
	c := start(t, cfg)
	fleet, farm := ramdisks(t, c, 1, nil)
	bmcs := simtest.Redfish(t, fleet, "lenovo")
	info, _ := json.Marshal(bmcs.DriverInfo(0))
	ask(t, c, "POST", "/v1/nodes", fmt.Sprintf(`{"name":"m","driver":"redfish","driver_info":%s}`, info))
	provision(t, c, "m", `{"target":"manage"}`, "manageable")
	provision(t, c, "m", `{"target":"inspect"}`, "manageable") // makes the port
	provision(t, c, "m", `{"target":"clean","clean_steps":[
		{"interface":"bios","step":"apply_configuration","args":{"settings":[{"name":"AssetTag","value":"t7"}]}},
		{"interface":"raid","step":"apply_configuration","args":{"raid_config":{"logical_disks":[{"raid_level":"1","size_gb":100}]}}},
		{"interface":"raid","step":"delete_configuration"},{"interface":"deploy","step":"erase_devices_metadata"}]}`, "manageable")
	if log := strings.Join(bmcs.BMC(0).Stats().Log, "\n"); farm.Stats().Starts != 2 || !strings.Contains(log, "t7") || !strings.Contains(log, "DELETE") {
		t.Errorf("the agent started %d times, and the BMC got:\n%s", farm.Stats().Starts, log)
	}
}
