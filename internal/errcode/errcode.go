// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package errcode

import (
	"errors"
	"slices"
)

// The headers of a refusal.
const (
	Header      = "Ferrite-Error-Code"
	RetryHeader = "Ferrite-Retry"
)

// These say whether the same request can succeed if it is repeated.
const (
	No           = "no"            // somebody must first change the request or remove the cause
	Later        = "later"         // nothing was done, and the cause ends by itself
	IfIdempotent = "if_idempotent" // the request may have been carried out
)

// Entry describes a code.
type Entry struct{ Code, Retry, Meaning string }

var entries []Entry

func define(code, retry, meaning string) string {
	entries = append(entries, Entry{code, retry, meaning})
	return code
}

// All returns every code, in the order of the manual.
func All() []Entry { return slices.Clone(entries) }

// RetryOf says whether a repeat can help. It returns No for an unknown code, and "" for none.
func RetryOf(code string) string {
	if code == "" {
		return ""
	}

	for _, e := range entries {
		if e.Code == code {
			return e.Retry
		}
	}
	return No
}

// byStatus has plain numbers, because the pure rules import this package, and must not depend on net/http.
var byStatus = map[int]string{
	401: Unauthenticated,
	403: Forbidden,
	404: NotFound,
	405: MethodNotAllowed,
	406: WrongVersion,
	408: NotDone,
	409: Conflict,
	410: PositionGone,
	412: PreconditionFailed,
	413: TooLarge,
	429: TooManyAttempts,
	431: TooLarge,
	502: OutcomeUnknown,
	503: Unavailable,
	504: OutcomeUnknown,
}

// ForStatus returns the code of a refusal of which only the HTTP status is known.
func ForStatus(status int) string {
	switch code, found := byStatus[status]; {
	case found:
		return code
	case status >= 500:
		return Internal
	default:
		return InvalidRequest
	}
}

// ForResult returns the code of a node's result in a job that has not recorded one; "" = it is no failure.
func ForResult(state string, status int) string {
	switch {
	case state == "skipped":
		return Skipped
	case state == "unconfirmed":
		return Unconfirmed
	case state != "failed":
		return ""
	case status == 0:
		return OperationFailed
	default:
		return ForStatus(status)
	}
}

type marked struct {
	error
	code string
}

func (m marked) Unwrap() error { return m.error }

// Mark gives an error a code, and keeps its text and its cause. Without an error or a code, it returns err.
func Mark(code string, err error) error {
	if err == nil || code == "" {
		return err
	}
	return marked{err, code}
}

// Marked returns the code that Mark has given to an error or to one of its causes; "" = there is none.
func Marked(err error) string {
	m, _ := errors.AsType[marked](err)
	return m.code
}
