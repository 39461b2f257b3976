// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

func TestANearlyFullDiskTakesOnlySinglePowerCommands(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		cfg := settings(t)
		r := flowRig{t: t, c: start(t, cfg)}
		r.want(http.StatusCreated, "POST", "nodes", `{"name":"n1","driver":"fake-hardware"}`)
		uuid := field(r.want(http.StatusOK, "GET", "nodes/n1", ""), "uuid")
		stop(t, r.c)
		cfg.MinFree = 1 << 60
		r.c = start(t, cfg)

		r.want(http.StatusServiceUnavailable, "PUT", "nodes/n1/maintenance", `{}`, "the disk is nearly full")
		_, err := r.c.hop.Do(t.Context(), uuid, node.Meta{Ticket: node.Ticket{ID: "of a job", Rev: 1}}, node.SetPower{Target: node.PowerOn})
		require.ErrorContains(t, err, "the disk is nearly full")
		r.want(http.StatusAccepted, "PUT", "nodes/n1/states/power", `{"target":"power on"}`)
		testwait.Until(t, "the operation to end", func() bool {
			n, _ := r.c.store.Node(uuid)
			return n.PowerState == node.PowerOn && n.Intent == nil
		})
	})
}
