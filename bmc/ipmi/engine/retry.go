// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import "ferrite/bmc/ipmi/rmcp"

// Retries after a handshake, or a command in a fresh session, times out. Every job gets one more handshake. A foreground call
// retries with growing pauses until its caller gives up, as Ironic does until command_retry_timeout. Readings and background calls
// retry only if the BMC has just responded or answers a probe, so that a dead BMC blocks neither a window slot nor a sensor reader
// for long.
const (
	mostHandshakes = 12 // Ironic's number of tries
	slowHandshakes = 3  // for a background call
	mostDoubled    = 3  // pauses between handshakes: none, then 2, 4, 8, 8 ... times the first timeout
	slowTries      = 2  // for a background message to a BMC that may be dead

	// mostForgotten limits a call's restarts when the BMC keeps rejecting the session that it has just opened as unknown: some BMCs
	// may mean a failed login by that, and count it.
	mostForgotten = 2

	// Some BMCs ignore an unknown user and count a failed login. This many unanswered RAKP 1 in a row pause the logins; ipmitool
	// sends four per command. Packet loss alone causes shorter runs at one BMC in a few thousand. If the login worked before, the BMC
	// is more likely busy.
	mostMute      = 3
	mostMuteSince = 6
)

// muted counts a login that was not answered, and reports whether the logins must pause. On a lossy network they do not.
func (sh *shard) muted(r *record) bool {
	most := uint8(mostMute)
	if r.letIn != 0 {
		most = mostMuteSince
	}
	_, nonsense := sh.dropped.by[r.Addr]
	if r.hs.Phase != rmcp.PhaseRAKP2 || !r.hs.Undisturbed || nonsense {
		r.mute = 0
		return false
	}
	if r.mute++; r.mute < most {
		return false
	}
	r.mute -= mostMute // the next try has as many
	return true
}

// insists reports whether the job may try another handshake although it has had its fresh one. A mutating command that was sent may
// not: its caller must find out whether it ran.
func (r *record) insists() bool {
	c := r.cur
	most := mostHandshakes
	if c != nil && c.Slow {
		most = slowHandshakes
	}
	return c != nil && c.until != 0 && int(c.handshakes) < most && !(c.Mutating && c.state.Load() == callSent)
}

// retry continues the job after a timeout; it reports false when there is nothing left to try. heard says that the BMC has answered
// something in this handshake.
func (sh *shard) retry(r *record, why error, heard bool) bool {
	c := r.cur
	meek := c == nil || c.Slow
	switch {
	case sh.shuttingDown, r.has(flagFresh) && !r.insists(), meek && r.fails > 1: // it was in doubt before
		return false
	case meek && !heard && r.Login.Value().Quirks&rmcp.QuirkNoProbe == 0:
		r.flags |= flagDoubt
	case c != nil && c.Slow && !heard && r.has(flagFresh):
		return false
	}
	if r.has(flagFresh) {
		sh.failPolls(r, why)
	}
	r.flags |= flagFresh
	if c == nil {
		sh.proceed(r)
		return true
	}
	c.held.Store(&why)
	if c.handshakes++; c.handshakes < 2 {
		sh.proceed(r)
		return true
	}
	r.stage = awaitingClose
	sh.wheel.set(r, sh.now, sh.within(c, sh.jittered(sh.cfg.Timeouts[0]<<min(c.handshakes-1, mostDoubled))))
	return true
}

// tries is how often the outstanding message is sent.
func (sh *shard) tries(r *record) int {
	if r.cur != nil && r.cur.Slow && !r.has(flagFresh) {
		return min(slowTries, len(sh.cfg.Timeouts))
	}
	return len(sh.cfg.Timeouts)
}

// withdrawn is the outcome of a call whose caller has gone.
func withdrawn(c *Call) outcome {
	return outcome{err: errWithdrawn, unknown: c.Mutating && c.state.Load() == callSent}
}
