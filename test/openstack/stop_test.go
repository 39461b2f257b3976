// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
)

// lifeWithStops keeps a free machine off, and then one whose tenant deletes its server meanwhile (P15).
func (s *server) lifeWithStops() []step {
	return []step{
		{"provide", s.provide},
		{"keep the free machine off", func(t *testing.T) {
			s.power(t, object{"target": "power off", "keep_off": "no cooling"})
			s.awaitNoOffer(t)
			s.power(t, object{"target": "restore"})
			s.awaitOffer(t)
		}},
		{"create", s.install},
		{"delete during a stop", func(t *testing.T) {
			s.power(t, object{"target": "power off", "keep_off": "no cooling"})
			s.awaitRunning(t, agents.Off)
			s.demo.call(t, "DELETE", s.url(), nil, nil)
			await(t, func() error {
				var answer struct{ Server struct{ Status string } }
				require.NoError(t, s.admin.get(s.url(), &answer))
				return unless(answer.Server.Status == "ERROR", "Nova has not given up the deletion: the server is %s", answer.Server.Status)
			})

			s.power(t, object{"target": "restore"})
			assert.Contains(t, s.record(t).LastError, "teardown during the stop")
			assert.False(t, s.bmc().Power())
			s.booted(t)
		}},
		{"delete again", func(t *testing.T) {
			s.demo.call(t, "DELETE", s.url(), nil, nil)
			s.awaitState(t, "available")
			s.wasCleaned(t)
			s.awaitOffer(t)
		}},
	}
}

func (m *machine) power(t *testing.T, request object) {
	t.Helper()
	m.system.call(t, "PUT", bareMetal+"/nodes/"+m.node+"/states/power", request, nil)
}
