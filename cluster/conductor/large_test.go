// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/persistence"
)

func TestAnyConductorStoresKeepsAndDeletesALargeDrive(t *testing.T) {
	slow.Test(t, "it waits for real conductors")
	cs := several(t, 2, nil)
	agree(t, cs...)
	code, text := ask(t, cs[0], "POST", "/v1/nodes", `{"name":"n","driver":"fake-hardware"}`)
	require.Equal(t, 201, code, text)
	provision(t, cs[0], "n", `{"target":"manage"}`, "manageable")
	provision(t, cs[0], "n", `{"target":"provide"}`, "available")
	for i, c := range cs { // one of them is not the owner
		drive := strings.Repeat("AAAA", 300<<10+i)
		provision(t, c, "n", `{"target":"active","configdrive":"`+drive+`"}`, "active")
		code, text = ask(t, c, "PATCH", "/v1/nodes/n", `[{"op":"add","path":"/instance_info/a","value":1}]`)
		require.Equal(t, 200, code, text)
		provision(t, c, "n", `{"target":"rebuild"}`, "active")
		key, _ := c.store.Holder("name/n")
		n, _ := c.store.Node(key.ID)
		require.IsType(t, node.Large{}, n.InstanceInfo["configdrive"])
		ref, _ := n.StoredDrive()
		require.NotContains(t, text, ref.Key)
		got, err := c.store.Large(ref)
		require.NoError(t, err)
		require.Len(t, got, len(drive))
		provision(t, c, "n", `{"target":"deleted"}`, "available")
		testwait.Until(t, "the drive is deleted", func() bool {
			_, err := c.store.Large(ref)
			return errors.Is(err, persistence.ErrLargeGone)
		})
	}
}
