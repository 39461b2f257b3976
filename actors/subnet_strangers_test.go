// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

// Any project can enroll silent addresses. They must not freeze the power sync of the machines in that subnet.
func TestNodesThatNeverLoggedInMakeNoOutage(t *testing.T) { // A6
	bubble.Test(t, func(t *testing.T) {
		var strangers []string
		w, ids, ms := rackWith(t, 2, func(c *Config) { // before the sweep starts, which reads the rack without a lock
			r := c.Drivers["ipmitool"].Poller.(*rack)
			for i := range 30 {
				id := fmt.Sprintf("%08d-2222-4222-8222-222222222222", i)
				r.m[id] = &machine{readErr: errors.New("no answer")}
				strangers = append(strangers, id)
			}
		})
		ids = append(ids, strangers...)
		for i, id := range strangers {
			info := map[string]any{"ipmi_address": fmt.Sprintf("192.0.2.%d", 100+i)}
			w.must(id, node.CreateNode{Node: &node.Node{UUID: id, Driver: "ipmi", DriverInfo: info, ProvisionState: node.Available}})
		}
		until(t, "the sweep to know all", func() bool { return w.f.Sweep().Len() == len(ids) })
		w.rounds(2, ids)
		assert.Zero(t, w.f.Stats().SubnetsDown)
		ms[0].set(func() { ms[0].power = node.PowerOn })
		until(t, "the record to follow its machine", func() bool {
			w.rounds(1, ids)
			n, _ := w.store.Node(ids[0])
			return n.PowerState == node.PowerOn
		})
	})
}
