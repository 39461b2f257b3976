// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"
)

// ironic-tempest-plugin 3.2.0 expects these statuses.
func TestRefusalsThatTempestChecks(t *testing.T) {
	t.Parallel()
	c := newCloud(t)
	c.want(400, "GET", "/v1/nodes/None/allocation", "", c.as(sysAdmin))
	c.want(404, "DELETE", "/v1/nodes/None/allocation", "", c.as(sysAdmin))
	c.want(405, "PUT", "/v1/nodes/shared/states/target_raid_config", "{}", c.as("reader@system"))
	for _, path := range []string{"/v1/nodes/shared/states/boot_mode", "/v1/nodes/shared/states/secure_boot"} {
		c.at("1.75").want(403, "PUT", path, "{}", c.as("reader@system"))
		c.at("1.75").want(404, "PUT", path, "{}", c.as(sysAdmin))
	}
}
