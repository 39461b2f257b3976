// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"errors"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// kindCodes has the kinds that say more than their status.
var kindCodes = map[node.Kind]string{
	node.Unsupported: errcode.Unsupported,
	node.NoHost:      errcode.NoConductor,
	node.Exists:      errcode.AlreadyExists,
	node.Locked:      errcode.Busy,
	node.Stale:       errcode.Busy,
	node.Quarantined: errcode.Quarantined,
}

var limitCodes = map[node.Limit]string{
	node.ConcurrencyLimit: errcode.ConcurrencyLimit,
	node.TeardownLimit:    errcode.TeardownLimit,
}

var outcomeCodes = map[node.Outcome]string{node.NotDone: errcode.NotDone, node.NotKnown: errcode.OutcomeUnknown}

// codeOf returns the code of a refusal. It reads types and fields, and never the text.
func codeOf(err error) string {
	if code := errcode.Marked(err); code != "" {
		return code
	}
	if e, ok := errors.AsType[*wire.Refusal](err); ok {
		return e.ErrorCode()
	}
	if e, ok := errors.AsType[*node.Error](err); ok {
		return cmp.Or(e.Code, impliedCode(e))
	}

	switch {
	case errors.As(err, new(*persistence.NotUnique)):
		return errcode.AlreadyExists
	case errors.Is(err, persistence.ErrTooBig):
		return errcode.TooLarge
	case errors.Is(err, persistence.ErrVersionTooLow):
		return errcode.UpgradeUnfinished
	case errors.Is(err, persistence.ErrDiskLow), errors.Is(err, persistence.ErrClosed):
		return errcode.Unavailable
	default:
		return cmp.Or(outcomeCodes[outcomeOf(err)], errcode.Internal)
	}
}

// impliedCode returns the code of an error that names none.
func impliedCode(e *node.Error) string {
	status, known := statuses[e.Kind]
	switch {
	case !known:
		return errcode.Internal
	case e.InTransition:
		return errcode.Busy
	case e.Ahead > 0:
		return errcode.Overloaded
	default:
		return cmp.Or(limitCodes[e.Limit], outcomeCodes[e.Outcome], kindCodes[e.Kind], errcode.ForStatus(status))
	}
}
