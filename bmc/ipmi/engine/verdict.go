// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
)

// lasting are errors that a retry does not fix.
var lasting = []error{bmc.ErrOtherMachine, rmcp.ErrLogin, errMute, bmc.ErrNewPassword, rmcp.ErrPrivilege, rmcp.ErrSuite, rmcp.ErrRestart, ErrClosed, errQuarantined, bmc.ErrPermit}

// passes reports whether err is transient: a temporary refusal, a busy BMC or a timeout.
func passes(err error) bool {
	var c rmcp.Completion
	if way, ok := errors.AsType[rmcp.BridgeError](err); ok {
		return !way.Final()
	}
	if err == nil || errors.As(err, &c) && c.Final() {
		return false
	}
	return !slices.ContainsFunc(lasting, func(x error) bool { return errors.Is(err, x) })
}

// putOff sends the outstanding command once more when the BMC has had time to become less busy. Unless a packet of it was lost
// before, it has done nothing, so that its caller may still withdraw it. vague says that the refusal leaves that open.
func (sh *shard) putOff(r *record, why error, vague bool) {
	c := r.cur
	why = r.named(why)
	c.held.Store(&why)
	if !r.has(flagPriv) {
		if c.lost = c.lost || vague; !c.lost {
			c.state.CompareAndSwap(callSent, callQueued)
		}
	}
	pause := sh.jittered(sh.cfg.busyPause(int(c.putOffs.Add(1))))
	if c.retryEnd != 0 && int64(pause) > c.retryEnd-sh.now {
		if pause = time.Duration(c.retryEnd-sh.now) - sh.cfg.BusyDelay; pause <= 0 { // the last try needs time for its answer
			sh.fail(r, why)
			return
		}
	}
	if r.forBlade() { // its neighbours need not wait
		sh.yield(r, pause)
		return
	}
	r.stage = pausing
	sh.wheel.set(r, sh.now, sh.within(c, pause))
}

// notRaised decides what follows when the session did not get the privilege level that was asked for. Nothing of the call was sent
// yet, and it may work at a lower level: some BMCs let an operator log in as administrator, and say so only here.
func (sh *shard) notRaised(r *record, code byte) {
	err := fmt.Errorf("%w: Set Session Privilege Level to %d: %w", rmcp.ErrAnswered, r.sess.Most, rmcp.Completion(code))
	need := r.sess.Priv + 1
	if r.cur != nil {
		need = max(need, r.cur.Priv)
	}
	switch denied := rmcp.Completion(code).Denies(); {
	case denied && r.sess.Most > need:
		r.sess.Most = need
		sh.command(r)
	case denied:
		err = fmt.Errorf("%w: %w", err, rmcp.ErrPrivilege)
		if r.Login.Value().Suite == 17 {
			err = fmt.Errorf("%w; the BMC may allow it for another cipher suite: try ipmi_cipher_suite=3", err)
		}
		if !sh.higher(r, err) {
			sh.fail(r, err)
		}
	case r.cur != nil && r.cur.Mutating && passes(err): // others are retried by their callers
		sh.putOff(r, rmcp.CodeError(code), false)
	default:
		sh.fail(r, err)
	}
}
