// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheURLOfACDEndsWithItsDeployment(t *testing.T) {
	servesISOs := func(c *Config) { c.Direct.ISOSource = "local" }
	onGateRig(t, 1, servesISOs, func(r *guardRig) {
		name := r.redfishNode(r.redfish, 0, `,"boot_interface":"redfish-virtual-media","deploy_interface":"ramdisk","automated_clean":false`)
		r.move(name, "provide", "", "available")
		deploy := func(verb string) (cd string) {
			r.set(name, "/instance_info", fmt.Sprintf(`{"boot_iso":%q}`, r.url))
			r.move(name, verb, "", "active")
			return r.bmcs.BMC(0).CD()
		}
		status := func(url string) int {
			a, err := http.Get(url)
			require.NoError(r.t, err)
			defer a.Body.Close()
			return a.StatusCode
		}

		first := deploy("active")
		require.Contains(r.t, first, "/media/")
		assert.Equal(r.t, http.StatusOK, status(first))
		r.move(name, "deleted", "", "available")
		second := deploy("active")
		assert.Equal(r.t, http.StatusForbidden, status(first))
		assert.Equal(r.t, http.StatusOK, status(second))

		rebuilt := deploy("rebuild")
		assert.Equal(r.t, http.StatusForbidden, status(second))
		assert.Equal(r.t, http.StatusOK, status(rebuilt))
	})
}
