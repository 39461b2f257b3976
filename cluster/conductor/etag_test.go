// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

func TestETagOfADeletedNodeDoesNotMatchItsSuccessor(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		c := start(t, settings(t))
		for _, body := range []string{`{"driver":"fake-hardware","name":"n"}`, `{"driver":"fake-hardware","name":"n","uuid":"00000000-0000-4000-8000-000000000001"}`} {
			old := `"0"`
			for range 2 {
				status, tag := askIfMatch(t, c, "POST", "/v1/nodes", body, "*")
				require.Equal(t, 201, status)
				status, _ = askIfMatch(t, c, "DELETE", "/v1/nodes/n", "", old)
				require.Equal(t, 412, status)
				status, _ = askIfMatch(t, c, "DELETE", "/v1/nodes/n", "", tag)
				require.Equal(t, 204, status)
				old = tag
			}
		}
	})
}
