// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import "ferrite/bmc/ipmi/rmcp"

// What a job does whose handshake, or whose command in a fresh session, got no answer. Every job
// has one handshake more; a call that somebody waits for goes on with growing pauses until its caller gives up, as Ironic
// does until command_retry_timeout. So that a dead BMC holds neither a place in the window nor a reader of sensors for long,
// readings and calls that give way go on only when the BMC answers a question outside of a session, unless it has just been
// heard.
const (
	mostHandshakes = 12 // Ironic's number of tries
	slowHandshakes = 3  // those of a call that gives way
	mostDoubled    = 3  // pauses between handshakes: none, then 2, 4, 8, 8 ... times the first timeout
	slowTries      = 2  // of a message to a BMC that nobody waits for and that may be dead

	// mostForgotten is how often a call begins afresh with a BMC that says each time that it does not know the session which it has
	// just opened: some may mean the login by that, and count it.
	mostForgotten = 2

	// Some BMCs say nothing to a user whom they do not know, and count it. So many such logins in a row are taken for a refusal: ipmitool sends
	// four for a command. Fewer come of a network that loses packets, too, at one of some thousand BMCs. Where the login was good before, it is
	// more likely that the BMC is busy.
	mostMute      = 3
	mostMuteSince = 6
)

// muted counts a login that was not answered, and reports whether that is a refusal. On a way that loses packets it says nothing.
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

// insists reports whether the job may go on with another handshake although it has had its fresh one. What changes something and
// was sent does not: whether it was executed is for its caller to find out.
func (r *record) insists() bool {
	c := r.cur
	most := mostHandshakes
	if c != nil && c.Slow {
		most = slowHandshakes
	}
	return c != nil && c.until != 0 && int(c.handshakes) < most && !(c.Mutating && c.state.Load() == callSent)
}

// retry goes on with the job after silence; it reports false when there is nothing left to try. heard says that the BMC has
// answered something in this handshake.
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
