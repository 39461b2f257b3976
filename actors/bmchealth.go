// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"slices"
	"sync/atomic"

	"ferrite/node"
)

// bmcHealth holds a node's health as indexes into healthValues, so that the sweep compares it without a lock (P1).
type bmcHealth struct{ recorded, reported atomic.Int32 }

var healthValues = []string{"", "OK", "Warning", "Critical"}

func healthCode(health string) int32 { return int32(max(0, slices.Index(healthValues, health))) }

// HealthPolled implements bmc.HealthSink.
func (e *entry) HealthPolled(health string) { e.bmcHealth.reported.Store(healthCode(health)) }

// compareHealth has a changed health recorded. A driver that reports none clears a value that would otherwise go stale.
func (e *entry) compareHealth(rev node.Rev) {
	if reported := e.bmcHealth.reported.Load(); reported != e.bmcHealth.recorded.Load() {
		e.send(&outcome{msg: node.HealthSample{Rev: rev, Health: healthValues[reported]}, sample: true})
	}
}
