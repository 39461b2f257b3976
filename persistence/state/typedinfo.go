// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"ferrite/node"
	"ferrite/persistence/clusterversion"
)

// A node's guard, installation and clean-up have two stored forms (ADR 70). The released form has them in DriverInternalInfo, where 0.4.0
// finds them. The typed form has them in their fields, and begins with valueVersionTyped, so that 0.4.0 refuses it. Each record says which
// form it has, so decoding needs no cluster version (L4).

// writer returns the codec for new values, which writes what the cluster version allows. A leader may reseal an old log
// before that has reached the floor.
func (r *Replica) writer() *Codec { return r.Codec.For(r.ClusterVersion()) }

// For returns a codec like c that writes what a cluster version allows.
func (c *Codec) For(v clusterversion.Version) *Codec {
	writer := *c
	writer.typed, writer.slots = v >= clusterversion.V3, !v.Has(clusterversion.StopReasons)
	return &writer
}

// storesTyped reports whether a value is encoded in the typed form.
func (c *Codec) storesTyped(v any) bool {
	n, isNode := v.(*node.Node)
	return c.typed && isNode && n.HasTypedInfo()
}
