// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/memnet"
)

func TestARealisticBMCTakesItsTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := memnet.Use(t)
		profile, err := sim.ProfileNamed("realistic")
		require.NoError(t, err)
		fleet := simtest.Fleet(t, func(c *sim.Config) { c.Profile = profile })
		s := simtest.RedfishWith(t, fleet, redfish.Config{Plain: true, Vendor: "supermicro"})
		machine, system := fleet.BMC(0), s.BMC(0).SystemPath()

		client := &http.Client{Transport: &http.Transport{DialContext: network.DialContext, DisableKeepAlives: true}}
		ask := func(method, path, body string) (string, time.Duration) {
			began := time.Now()
			r, err := http.NewRequestWithContext(t.Context(), method, s.URL(0)+path, strings.NewReader(body))
			require.NoError(t, err)
			r.SetBasicAuth("admin", "password")
			answer, err := client.Do(r)
			require.NoError(t, err)
			defer answer.Body.Close()
			text, err := io.ReadAll(answer.Body)
			require.NoError(t, err)
			require.Less(t, answer.StatusCode, 300, "%s", text)
			return string(text), time.Since(began)
		}

		_, first := ask("POST", system+"/Actions/ComputerSystem.Reset", `{"ResetType":"On"}`)
		shown, second := ask("GET", system, "")
		require.Equal(t, machine.Takes(profile.Redfish), second)
		require.Equal(t, 2*second, first)
		require.Contains(t, shown, `"PowerState":"Off"`)

		time.Sleep(time.Minute)
		shown, afterIdle := ask("GET", system, "")
		require.Equal(t, first, afterIdle)
		require.Contains(t, shown, `"PowerState":"On"`)

		ask("POST", "/redfish/v1/UpdateService/Actions/UpdateService.SimpleUpdate", `{"ImageURI":"http://images.example/bios-2.1.bin"}`)
		time.Sleep(machine.Takes(profile.BIOSUpdate) - time.Second)
		require.True(t, s.BMC(0).Writing())
		time.Sleep(2 * time.Second)
		require.False(t, s.BMC(0).Writing())

		ask("POST", "/redfish/v1/Managers/1/Actions/Manager.Reset", `{"ResetType":"GracefulRestart"}`)
		time.Sleep(50 * time.Second)
		require.True(t, machine.Condition().Dead)
	})
}
