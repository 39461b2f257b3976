// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/bmc"
	"ferrite/node"
)

func TestAnExcusedSilenceUsesUpNoRetry(t *testing.T) { // S21
	for name, c := range map[string]struct {
		err             bmc.Error
		excused, counts bool
	}{
		"excused":         {excused: true},
		"not excused":     {counts: true},
		"a refused login": {err: bmc.Error{Auth: true}, excused: true, counts: true},
	} {
		b := sweepOnTable(t, 1, nil)
		b.s.cfg.Excused = func(uuid, _ string, _ bool) bool {
			assert.True(t, b.s.Silent(uuid), name)
			return c.excused
		}

		m := b.bmcs[0]
		m.dead = true
		m.e.poll(false)
		m.e.PowerPolled(node.PowerUnknown, &c.err)
		assert.Equal(t, c.counts, len(b.reported) > 0, name)
	}
}
