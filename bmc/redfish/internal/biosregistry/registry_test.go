// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package biosregistry

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/bmc/redfish/resource"
)

func parse(t *testing.T, text string) resource.Object {
	o, err := resource.Parse([]byte(text))
	require.NoError(t, err)
	return o
}

func TestAnAmbiguousValueFollowsTheOtherAttributes(t *testing.T) {
	const ports = `{"Value":[{"ValueName":"0","ValueDisplayName":"1"},{"ValueName":"1","ValueDisplayName":"2"}]}`
	for other, want := range map[string][]string{"On": {"1", "2"}, "1": {"0", "1"}} {
		entries := map[string]object{"Ports": parse(t, ports), "Other": parse(t, `{"Value":[{"ValueName":"1","ValueDisplayName":"On"}]}`)}
		adoptDisplayNames(entries, object{"Ports": "1", "Other": other})
		require.Equal(t, want, Registry{entries: entries}.Describe("Ports").Allowed, other)
	}
}
