// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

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
		return transportCode(err)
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

// generalCode classifies an answer without a code: that of a proxy or of Ironic.
func (e *Error) generalCode() string {
	switch {
	case e.Unknown:
		return errcode.OutcomeUnknown
	case e.Unchanged:
		return errcode.NotDone
	case e.Status == http.StatusNotFound && e.Code == "":
		return errcode.UnknownRoute
	case e.Status == http.StatusBadRequest && strings.Contains(e.Text, " is not a valid field"):
		return errcode.UnknownField
	default:
		return errcode.ForStatus(e.Status)
	}
}

// transportCode classifies a request that has got no answer.
func transportCode(err error) string {
	failure, ok := errors.AsType[*url.Error](err)
	switch {
	case !ok || failure.Op == "parse":
		return ""
	case mayHaveArrived(failure):
		return errcode.OutcomeUnknown
	case errors.As(failure, new(*tls.CertificateVerificationError)):
		return errcode.UntrustedServer
	default:
		return errcode.Unreachable
	}
}

// mayHaveArrived reports whether a request has got a connection at any of the addresses that were tried.
func mayHaveArrived(err error) bool {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		return slices.ContainsFunc(joined.Unwrap(), mayHaveArrived)
	}

	if op, ok := errors.AsType[*net.OpError](err); ok {
		return op.Op != "dial" && op.Op != "proxyconnect"
	}
	return !errors.As(err, new(*tls.CertificateVerificationError))
}

// endedWait marks the failed read that has ended a wait. Its own code could invite a repeat of the awaited request.
func endedWait(err error) error {
	if RetryOf(err) == errcode.No {
		return err
	}
	return errcode.Mark(errcode.Unconfirmed, err)
}

// Err returns the error of an allocation that has found no node, and nil in any other state.
func (a *Allocation) Err() error {
	if a.State != "error" {
		return nil
	}
	return errcode.Mark(errcode.NoFreeMachine, errors.New(a.LastError))
}
