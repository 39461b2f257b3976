// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"errors"
	"net/http"

	"ferrite/internal/errcode"
)

// CodeOf returns the stable code of an error of this package, such as "maintenance"; docs/reference/errors.md lists
// them. It returns "" for nil, and for an error that comes neither from a request nor from a wait.
func CodeOf(err error) string {
	if code := errcode.Marked(err); code != "" {
		return code
	}

	answer, answered := errors.AsType[*Error](err)
	switch {
	case !answered:
		return ""
	case answer.ErrorCode != "":
		return answer.ErrorCode
	default:
		return answer.generalCode()
	}
}

// RetryOf says whether a repeat of the failed request can help: "no", "later", or "if_idempotent" if the request may
// have been carried out. It returns "" for an error without a code.
func RetryOf(err error) string {
	code := CodeOf(err)
	if answer, ok := errors.AsType[*Error](err); ok && answer.ErrorCode == code && answer.Retry != "" {
		return answer.Retry // a newer server knows more codes
	}
	return errcode.RetryOf(code)
}

// generalCode classifies an answer without a code: that of a proxy, of Ironic, or of a release up to 0.6.0.
func (e *Error) generalCode() string {
	switch {
	case e.Unknown:
		return errcode.OutcomeUnknown
	case e.Unchanged:
		return errcode.NotDone
	case e.Status == http.StatusNotFound && e.Code == "":
		return errcode.UnknownRoute
	default:
		return errcode.ForStatus(e.Status)
	}
}
