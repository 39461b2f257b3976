// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"errors"
	"fmt"

	"ferrite/bmc/ipmi/rmcp"
)

// The engine finds a BMC's cipher suite by trying those of Config in order, unless the node names one. The record caches the result
// of each login and command.

// fixedSuite returns the only suite that a login may use; nil = it must be found.
func fixedSuite(who rmcp.Login) *rmcp.Suite {
	if who.Suite == 0 && who.Quirks&rmcp.QuirkSuite3 != 0 {
		return rmcp.Suites[3]
	}
	return rmcp.Suites[who.Suite]
}

// guesses reports whether the suite that the BMC knows has yet to be found.
func (sh *shard) guesses(r *record) bool {
	who := r.Login.Value()
	return who.Suite == 0 && who.Quirks&rmcp.QuirkSuite3 == 0 && !r.has(flagProven)
}

// inheritSuite lets a login that is new at its BMC begin with the suite that has worked for another.
func (sh *shard) inheritSuite(r *record) {
	if r.suite != 0 || !sh.guesses(r) {
		return
	}
	for k := range r.siblings() {
		if k.has(flagProven) && k.suite != 0 {
			r.suite = k.suite
			r.flags |= flagSkipped
		}
	}
}

// skipSuite goes on to the next suite after Open Session got no answer. If the greeting got none either, the BMC may
// only have been away, and may know no other suite (FreeIPMI's list of bugs, LAN authentication 28: Intel M50CYP).
func (sh *shard) skipSuite(r *record) {
	r.suite = (r.suite + 1) % uint8(len(sh.order))
	if sh.owesGreeting[r.Addr] {
		r.flags |= flagSkipped
	}
}

// otherSuite chooses the suite to try after a refused one, if there is one left. If a proven suite is refused, all are tried again:
// the BMC's firmware or settings have changed. So they are if one was skipped.
func (sh *shard) otherSuite(r *record) bool {
	if who := r.Login.Value(); who.Suite != 0 || who.Quirks&rmcp.QuirkSuite3 != 0 {
		return false
	}
	next := r.suite + 1
	if r.has(flagProven|flagSkipped) && r.suite > 0 {
		next = 0
	}
	r.flags &^= flagProven | flagSkipped
	r.suite = next % uint8(len(sh.order))
	return int(next) < len(sh.order)
}

// noSuite is the error of a BMC that takes none of the suites it may be offered.
func (sh *shard) noSuite(r *record, err error) error {
	if r.cur != nil && r.cur.denied != nil {
		return r.cur.denied
	}
	who := r.Login.Value()
	switch {
	case errors.Is(err, rmcp.ErrNoSlot) && who.Suite == 0:
		return err
	case errors.Is(err, rmcp.ErrNoSlot):
		return fmt.Errorf("%w; some BMCs say this of a cipher suite that they do not take: ipmi_cipher_suite asks for %d alone", err, who.Suite)
	case who.Suite != 0:
		return fmt.Errorf("%w; ipmi_cipher_suite asks for this one alone: try another, or none", err)
	}
	return fmt.Errorf("%w; it accepts no other supported suite either: allow 17 or 3 for this privilege level (\"ipmitool lan print\" shows what is)", err)
}

// higher retries in a new session when the BMC grants less than the login's privilege level: another cipher suite may allow it
// (ipmitool's "lan set 1 cipher_privs"). why is the error if none does.
func (sh *shard) higher(r *record, why error) bool {
	if who := r.Login.Value(); r.cur == nil || who.Suite != 0 || who.Quirks&rmcp.QuirkSuite3 != 0 || int(r.suite)+1 >= len(sh.order) {
		return false
	}
	r.cur.denied = why
	r.suite++
	r.flags &^= flagProven
	sh.closeSession(r)
	sh.proceed(r)
	return true
}
