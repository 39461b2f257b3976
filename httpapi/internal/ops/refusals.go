// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

func refuse(k node.Kind, format string, args ...any) error {
	return &node.Error{Op: "request", Kind: k, Text: fmt.Sprintf(format, args...)}
}

func invalid(format string, args ...any) error { return refuse(node.Invalid, format, args...) }

// kindOf returns the kind of a refusal; "" = the error is none.
func kindOf(err error) node.Kind {
	if refusal, ok := errors.AsType[*node.Error](err); ok {
		return refusal.Kind
	}
	return ""
}

// statuses maps error kinds to HTTP statuses.
var statuses = map[node.Kind]int{
	node.Invalid:       http.StatusBadRequest,
	node.Unsupported:   http.StatusBadRequest,
	node.Forbidden:     http.StatusForbidden,
	node.NotFound:      http.StatusNotFound,
	node.NoHost:        http.StatusNotFound, // 400 where the request names driver or group
	node.NotAcceptable: http.StatusNotAcceptable,
	node.Exists:        http.StatusConflict,
	node.Conflict:      http.StatusConflict,
	node.Locked:        http.StatusConflict,
	node.Stale:         http.StatusConflict,
	node.Internal:      http.StatusInternalServerError,
	node.Quarantined:   http.StatusInternalServerError,
	node.Unavailable:   http.StatusServiceUnavailable,

	node.PreconditionFailed: http.StatusPreconditionFailed,
}

// StatusOf gives status and text of an error. noHost is the status if no conductor manages the node; 0 = 404.
func (s *Site) StatusOf(err error, noHost int) (int, string) {
	var ne *node.Error
	var taken *persistence.NotUnique
	switch {
	case errors.As(err, &ne):
		status, ok := statuses[ne.Kind]
		if !ok {
			status = http.StatusInternalServerError
		}
		if ne.Kind == node.NoHost && noHost != 0 {
			status = noHost
		}
		return status, ne.Error()
	case errors.As(err, &taken):
		return http.StatusConflict, taken.Error()
	case errors.Is(err, persistence.ErrTooBig):
		return http.StatusBadRequest, err.Error()
	case errors.Is(err, persistence.ErrVersionTooLow):
		return http.StatusConflict, err.Error()
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return http.StatusServiceUnavailable, "The request could not be carried out in time: its outcome is not known. Read the node, then try again."
	case errors.Is(err, persistence.ErrDiskLow):
		return http.StatusServiceUnavailable, "conductor " + s.Members.Self() + ": " + err.Error()
	case errors.Is(err, persistence.ErrNoQuorum), errors.Is(err, persistence.ErrUnknown), errors.Is(err, persistence.ErrClosed):
		return http.StatusServiceUnavailable, err.Error()
	default:
		return http.StatusInternalServerError, err.Error()
	}
}

// OutcomeOf says what became of a request that has failed.
func OutcomeOf(err error) node.Outcome {
	if e, ok := errors.AsType[*node.Error](err); ok {
		return e.Outcome
	}
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		return node.NotKnown
	}
	return persistence.OutcomeOf(err)
}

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

// CodeOf returns the code of a refusal. It reads types and fields, and never the text.
func CodeOf(err error) string {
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
		return cmp.Or(outcomeCodes[OutcomeOf(err)], errcode.Internal)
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
