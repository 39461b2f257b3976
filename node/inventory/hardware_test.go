// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAStoredInventoryIsShownWithTheAgentsTypes(t *testing.T) {
	const drives = `"storage_controllers":[{"drives":[{"media_type":"HDD"}]},{"drives":[{"media_type":"SSD"},{}]}]`
	const agents = `{"cpu":{"frequency":"2000.0000"},"disks":[{"name":"/dev/sda","rotational":false}]}`
	for stored, want := range map[string]string{
		`{"cpu":{"frequency":3000},"disks":[{"name":"a"},{},{}],` + drives + `}`: `{"cpu":{"frequency":"3000"},"disks":[{"name":"a","rotational":true},{"rotational":false},{}],` + drives + `}`,
		agents: agents,
		`{"cpu":1,"disks":[1],"storage_controllers":[2]}`: `{"cpu":1,"disks":[1],"storage_controllers":[2]}`,
	} {
		var h Hardware
		require.NoError(t, json.Unmarshal([]byte(stored), &h.Inventory))
		for text, v := range map[string]any{want: h.WithAgentTypes(), stored: h.Inventory} {
			got, err := json.Marshal(v)
			require.NoError(t, err)
			require.JSONEq(t, text, string(got))
		}
	}
}
