// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
)

func TestAPlanIsRememberedUntilItsNodeChangesOrItExpires(t *testing.T) {
	var m PlanMemory
	begin := time.Now()
	for _, c := range []struct {
		rev           node.Rev
		after         time.Duration
		planned, want string
	}{
		{1, 0, "no ramdisk", "no ramdisk"},
		{1, keepRefused - 1, "", "no ramdisk"},
		{1, keepRefused, "", ""},
		{1, keepAccepted - 1, "banned", ""},
		{1, keepAccepted, "banned", "banned"},
		{2, keepAccepted, "", ""},
		{2, keepAccepted, "no port", ""},
		{3, keepAccepted, "no port", "no port"},
	} {
		got := m.Reason(&node.Node{UUID: "u", Rev: c.rev}, begin.Add(c.after), func(*node.Node) string { return c.planned })
		assert.Equal(t, c.want, got, "%+v", c)
	}
}
