// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"errors"

	"ferrite/bmc"
	"ferrite/node"
)

// settledAt is the number of consecutive login refusals that count as final; readings then retry only every few hours.
const settledAt = 2

// denied reports whether a BMC has refused the login, which proves that the network works.
func denied(err error) bool {
	var b *bmc.Error
	return errors.As(err, &b) && b.Auth
}

// unasked reports whether an error says nothing about the machine, because the BMC is in backoff and nothing was sent. A finally
// refused login does count against the retries of the power sync: the machine's power will be unreadable for hours.
func unasked(err error) bool {
	var b *bmc.Error
	return errors.As(err, &b) && b.Unasked && (!b.Auth || b.Refused == nil || b.Refused.Times < settledAt)
}

// news is the refusal of the login that the record does not have yet, nil = none.
func (e *entry) news(err error) *node.Refusal {
	var b *bmc.Error
	if !errors.As(err, &b) || b.Refused == nil || b.Refused.At.UnixNano() == e.refused.Load() {
		return nil
	}
	return b.Refused
}

// refusal records a login refusal that no power sync sample carries.
func (e *entry) refusal(mode uint32, asked node.Rev, r *node.Refusal) {
	if r != nil && mode != modeSkip {
		e.send(&outcome{msg: node.LoginRefused{Rev: asked, Refused: r}, sample: true})
	}
}
