// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import "fmt"

// NoteMissed takes the nodes that other conductors can read, but not this one (S21). The caller must not change the map.
func (s *Sweep) NoteMissed(nodes map[string]bool) { s.missed.Store(&nodes) }

func (e *entry) failsOnlyHere() bool {
	nodes := e.s.missed.Load()
	return nodes != nil && (*nodes)[e.uuid]
}

// describe returns the text of a failed reading for the node's record.
func (e *entry) describe(err error) string {
	if !e.failsOnlyHere() {
		return err.Error()
	}
	return fmt.Sprintf(`%v (conductor %s misses BMCs of this subnet that other conductors read: see "ferrite cluster members")`,
		err, e.s.cfg.Self.Name)
}
