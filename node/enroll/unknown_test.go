// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestAdviceShowsNoColumnThatIsNotUnderstood(t *testing.T) { // F4
	for heading, want := range map[string]string{
		"bmcpass": "bmc_password", "ipmipass": "bmc_password", "iLOpass": "bmc_password", "bmcuser": "bmc_user",
		"rootpw": "", "Zugang": "", "Notes": "", "Series": "", "serial_console": "", "boot_disk_luks": "", "image_pw": "", "image_notes": "",
	} {
		for _, format := range []string{"CSV", "workbook", "YAML", "JSON"} {
			text := inEveryFormat(t, heading, "hunter2")[format]
			records, err := Mapping{}.Read("f", strings.NewReader(text))
			require.NoError(t, err)
			_, err = Plan(records, map[string]any{"driver": "ipmi"}, nil, drivers)
			var unknown *UnknownColumnsError
			require.ErrorAs(t, err, &unknown, heading)
			require.Equal(t, want, unknown.Suggestions[0].Field, heading)
			assert.NotContains(t, err.Error(), "hunter2")

			machines, err := planMapped(text, heading+"="+want)
			require.NoError(t, err)
			shown, err := json.Marshal(node.Mask(machines[0].Body))
			require.NoError(t, err)
			assert.Equal(t, want == "bmc_user", strings.Contains(string(shown), "hunter2"), heading)
		}
	}
	_, err := planFile(t, "f.csv", "name,bmc,Room\na1,192.0.2.1,7")
	require.ErrorContains(t, err, `"Room" -> left out: to keep it as a note that every reader sees, map it to extra.room`)
}

func TestASecretThatTheUserMapsToANoteGetsAWarning(t *testing.T) {
	for _, field := range []string{"extra.bmcpass", "extra.note", "description"} {
		machines, err := planMapped("name,bmc,bmcpass\na1,192.0.2.1,hunter2", "bmcpass="+field)
		require.NoError(t, err)
		assert.Contains(t, strings.Join(Warnings(machines), " "), "seems to hold a secret", field)
	}
	for _, name := range []string{"bypass", "cache_bypass", "compass_id", "passed", "pwr"} {
		assert.False(t, LooksSecret(name), name)
	}
}

func TestTheHeadingsOfMAASAreRecognized(t *testing.T) {
	machines, err := planMapped("hostname,power_type,power_address,power_user,power_pass\na1,ipmi,192.0.2.1,maas,hunter2")
	require.NoError(t, err)
	assert.Equal(t, map[string]any{"ipmi_address": "192.0.2.1", "ipmi_username": "maas", "ipmi_password": "hunter2"}, machines[0].Body["driver_info"])
}

func TestAColumnOfProtocolsIsSuggestedAsTheDriver(t *testing.T) {
	const sheet = "name,bmc,Protocol\na1,192.0.2.1,IPMI\na2,https://192.0.2.2,Redfish\na3,192.0.2.3,\n"
	_, err := planFile(t, "f.csv", sheet)
	require.ErrorContains(t, err, `"Protocol" -> driver`)

	machines, err := planMapped(sheet, "Protocol=driver")
	require.NoError(t, err)
	assert.Equal(t, "redfish", machines[1].Body["driver"])

	_, err = planFile(t, "f.csv", sheet+"a4,192.0.2.4,SSH\n")
	require.ErrorContains(t, err, `"Protocol" -> left out`)
}
