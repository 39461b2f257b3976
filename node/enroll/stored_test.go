// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAStoredNodeHasAllThatAnEnrolledOneHas(t *testing.T) {
	const text = `{"uuid":"u","name":"n","power_interface":"p","driver_info":{"a":1},"provision_state":"active","power_state":"power on",
		"network_data":{"b":2},"instance_info":{"c":3},"traits":["A","B"],"retired":true,"retired_reason":"r","instance_uuid":"i","maintenance":true,
		"maintenance_reason":"m","driver_internal_info":{"released_from_use":true,"former_network_data":{"d":4}}}`
	var fields map[string]any
	var want Enrolled
	require.NoError(t, json.Unmarshal([]byte(text), &fields))
	require.NoError(t, json.Unmarshal([]byte(text), &want))
	want.MACs = []string{"mac"}
	for field, value := range reflect.ValueOf(want).Fields() {
		require.False(t, value.IsZero(), "give the text a value for %s", field.Name)
	}

	got := NewStored(fields)
	got.SetPorts([]StoredPort{NewStoredPort(map[string]any{"address": "mac"})})

	require.Equal(t, want, got.Enrolled)
}
