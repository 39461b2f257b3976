// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"time"

	"ferrite/node"
)

// Most BMCs that fall silent are back within minutes, as after a firmware update, so a new power failure is tried often.
const (
	earlyRecovery = 15 * time.Minute
	earlyPause    = 20 * time.Second // with the 30 s for a connection to a Redfish BMC, that stays below a minute

	// usualRecovery is the default of power_failure_recovery_interval. A site that sets more wants its BMCs left alone.
	usualRecovery = 5 * time.Minute

	secondOffTicks = roundTicks*16/15 + 2 // a whole interval of the power sync, of which a turn is 15/16
)

// noteFault keeps the end of a power failure's early part. Only the node's actor calls it, before the node leaves its
// subnet's power sync.
func (e *entry) noteFault(n *node.Node) {
	unread := n.Fault == node.FaultPower && n.PowerState == node.PowerUnknown // a wrong power state sets that fault too
	switch {
	case !unread:
		e.want.earlyUntil.Store(0)
	case e.want.earlyUntil.Load() != 0:
	case e.net.silentIn().outlastedFreeze(): // the silence is an hour old, and may be that of a whole site
		e.want.earlyUntil.Store(1)
	default: // the record does not say when the fault began, but it was no later than the last change
		e.want.earlyUntil.Store(uint32(max(1, n.UpdatedAt.Add(earlyRecovery).Unix())))
	}
}

// noteRecovery takes an answer in a power failure, and reports whether it is the first "off" in a row. The next reading then comes
// one interval of the power sync later.
func (e *entry) noteRecovery(state node.PowerState) (newlyOff bool) {
	isOff := state == node.PowerOff
	wasOff := e.pace.differs.Swap(isOff)
	newlyOff = isOff && !wasOff
	if newlyOff {
		e.reschedule()
	}
	return newlyOff
}

// awaitsSecondOff reports whether that reading is still to come.
func (e *entry) awaitsSecondOff() bool { return e.mode() == modeRecover && e.pace.differs.Load() }

// recoveryTicks is the pause between the beginnings of two readings of a node in power failure, however often its BMC has failed (spec
// power.md section 7). mu is held.
func (s *Sweep) recoveryTicks(e *entry) uint64 {
	interval := s.settings.Load().Recovery
	early := s.cfg.Clock().Unix() <= int64(e.want.earlyUntil.Load())
	refused := e.want.refused.Load() != 0

	pause := shortened(interval)
	if early && !refused && interval <= usualRecovery {
		pause = min(pause, earlyPause)
	}
	return max(1, min(uint64(pause/s.tick), 1<<40))
}
