// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"errors"
	"time"

	"golang.org/x/time/rate"

	"ferrite/bmc"
	"ferrite/node/inventory/health"
)

// maybeLoginBit marks a failure that may have been a refused login.
const maybeLoginBit = 1 << 16

// failure returns why the last reading has failed; Untried = it has not.
func (e *entry) failure() health.Contact {
	return health.Contact(e.seen.failure.Load() &^ maybeLoginBit)
}

// noteFailure keeps the cause of a failed reading. A new one is logged, but each cause only once a minute.
func (e *entry) noteFailure(err error) {
	cause := bmc.ContactOf(err)
	code := uint32(cause)
	if failure, described := errors.AsType[*bmc.Error](err); described && failure.MaybeLogin {
		code |= maybeLoginBit
	}
	if e.seen.failure.Swap(code) == code {
		return
	}

	limit, _ := e.s.logged.LoadOrStore(cause, &rate.Sometimes{Interval: time.Minute})
	limit.(*rate.Sometimes).Do(func() {
		f := health.Failures[cause]
		e.s.cfg.Logger.Warn("a power reading has failed: the BMC "+f.Condition,
			"cause", f.Name, "node", e.uuid, "error", err)
	})
}

// Failure returns why a node's last reading has failed; Untried = it has not. Unlike Silent, it outlasts an operation.
func (s *Sweep) Failure(uuid string) health.Contact {
	if e := s.find(uuid); e != nil {
		return e.failure()
	}
	return health.Untried
}

// Troubles counts the nodes that are read: by the cause of their failure, and those whose BMC needs a new certificate.
func (s *Sweep) Troubles() (failing map[health.Contact]int, expiring int) {
	failing = map[health.Contact]int{}
	for e := range s.entries {
		switch cause := e.failure(); {
		case e.mode() == modeSkip, e.want.virtual.Load():
		case cause.Failed():
			failing[cause]++
		case e.seen.expiry.Load() != 0:
			expiring++
		}
	}
	return failing, expiring
}
