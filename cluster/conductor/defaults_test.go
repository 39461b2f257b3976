// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"strings"
	"testing"
)

func TestNewNodesGetDirectAndValidateSaysWhatIsMissing(t *testing.T) {
	const node = `{"name":"m","driver":"ipmi","driver_info":{"ipmi_address":"127.0.0.1"}`
	for _, row := range []struct{ ramdisk, more, deploy, says string }{
		{"", `,"deploy_interface":"fake"`, "fake", "needs deploy_kernel and deploy_ramdisk"},
		{"", "", "direct", "deploy_kernel and deploy_ramdisk are missing"},
		{"http://127.0.0.1:1/ipa", "", "direct", "no image_source"},
		{"http://127.0.0.1:1/ipa", "", "direct", "The node has no port"},
	} {
		cfg := settings(t)
		cfg.Direct.Kernel, cfg.Direct.Ramdisk = row.ramdisk, row.ramdisk
		c := start(t, cfg)
		if code, text := ask(t, c, "POST", "/v1/nodes", node+row.more+"}"); code != 201 || field(text, "deploy_interface") != row.deploy {
			t.Errorf("%+v: %d %s", row, code, text)
		}
		if _, text := ask(t, c, "GET", "/v1/nodes/m/validate", ""); !strings.Contains(text, row.says) {
			t.Errorf("%+v: validate says %s", row, text)
		}
		if _, text := ask(t, c, "GET", "/v1/drivers/ipmi", ""); field(text, "default_deploy_interface") != "direct" {
			t.Errorf("%+v: the driver is %s", row, text)
		}
	}
}
