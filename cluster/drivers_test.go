// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestDriversSurviveGossip(t *testing.T) {
	d := Drivers{Hardware: {"ipmi", "redfish", "pdu"}, "power": {"ipmitool", "pdu"}, "vendor": {"idrac-redfish"}}
	assert.Equal(t, "BQAAAACAAAAI hardware:pdu power:pdu", d.Encode(), "members of other versions read these bits")
	assert.Equal(t, d, DecodeDrivers(d.Encode()))
	assert.Equal(t, Drivers{Hardware: {"redfish", "ipmi"}}.Encode(), Drivers{Hardware: {"ipmi", "redfish"}}.Encode())
	assert.Empty(t, DecodeDrivers("?"))
}
