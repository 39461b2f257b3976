// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cmd/ferrite/internal/try/bmccheck"
)

func TestTheEnrollCommandIsForTheFirstProtocolThatWorks(t *testing.T) {
	k := target{address: "https://[::1]:8443", port: "6230", user: "o'brien", passwordFile: "pw"}
	k.settings = map[string]string{"redfish_verify_ca": "false", "ipmi_hex_kg_key": "0a0b"}
	var err error
	k.host, err = parseHost(k.address)
	require.NoError(t, err)
	command := func(redfish, ipmi bool) string {
		return k.enrollCommand([]bmccheck.Protocol{{Driver: "redfish", Usable: redfish}, {Driver: "ipmi", Usable: ipmi}})
	}
	const begin, login = "ferrite node enroll server1 --driver ", ` --bmc-user 'o'\''brien' --bmc-password-file pw --set `
	assert.Equal(t, begin+"redfish --bmc 'https://[::1]:8443'"+login+"redfish_verify_ca=false --wait", command(true, true))
	assert.Equal(t, begin+"ipmi --bmc ::1 --bmc-port 6230"+login+"'ipmi_hex_kg_key=******' --wait", command(false, true))
	assert.Empty(t, command(false, false))
}
