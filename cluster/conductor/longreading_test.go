// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
)

func TestAReadingMayTakeLongerThanARequest(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		cs, fleet := three(t), simulated(t, 1)
		body, err := json.Marshal(map[string]any{"name": "n", "driver": "redfish", "driver_info": simtest.Redfish(t, fleet, "hpe").DriverInfo(0)})
		require.NoError(t, err)
		code, text := ask(t, cs[0], "POST", "/v1/nodes", string(body))
		require.Equal(t, 201, code, text)
		fleet.BMC(0).SetLatency(25 * time.Second)

		for _, c := range cs[:2] { // at least one must forward the request
			api, began := newClient(t, c.APIURL()), time.Now()
			_, err := api.Sensors(t.Context(), "n")
			require.NoError(t, err)
			assert.Greater(t, time.Since(began), 90*time.Second)

			began = time.Now()
			_, err = api.Events(t.Context(), "n", 5)
			require.NoError(t, err)
			assert.Greater(t, time.Since(began), 90*time.Second)
		}
	})
}
