// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sso

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"golang.org/x/oauth2"

	"ferrite/internal/text/prose"
)

// Cause says why a call has failed.
type Cause int

// The causes.
const (
	Unavailable Cause = iota + 1 // the issuer does not answer as it should
	Unsupported                  // the settings or the issuer do not offer this way to sign in
	Pending                      // the user has yet to approve a device
	SlowDown                     // the same, and the issuer wants fewer requests
	Denied                       // by the issuer
	WrongClient                  // the issuer does not accept the client or its secret
	Malformed
	WrongIssuer
	WrongAudience
	WrongAlgorithm
	WrongSignature
	WrongState
	WrongNonce
	Expired // or not valid yet
)

// Error is a failure with a text that anybody may read.
type Error struct {
	Cause Cause
	Text  string // whole sentences
	Err   error  // details for the log; may be nil
}

func (e *Error) Error() string { return e.Text }
func (e *Error) Unwrap() error { return e.Err }

// CauseOf returns the cause of an *Error, or 0.
func CauseOf(err error) Cause {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Cause
	}
	return 0
}

func fail(cause Cause, format string, args ...any) error {
	return &Error{Cause: cause, Text: fmt.Sprintf(format, args...)}
}

func unavailable(issuer string, err error) error {
	return &Error{Cause: Unavailable, Err: err, Text: "The issuer " + issuer + " does not answer as it should; the conductor's log says why. " +
		"Try again later, or use a local password."}
}

// refusedBy explains an error code of OAuth.
func refusedBy(code, description string) error {
	said := strings.TrimSuffix(shown(strings.TrimSuffix(code+": "+description, ": ")), ".")
	switch code {
	case "authorization_pending":
		return fail(Pending, "The sign-in has not been approved yet.")
	case "slow_down":
		return fail(SlowDown, "The sign-in has not been approved yet, and the issuer wants fewer requests.")
	case "expired_token":
		return fail(Expired, "The code has expired before it was approved. Sign in again.")
	case "invalid_client", "unauthorized_client":
		return fail(WrongClient, "The issuer does not accept Ferrite's client for this way to sign in (%s). An admin must check the client's ID, secret and grant types.", said)
	default:
		return fail(Denied, "The issuer has refused the sign-in (%s). Sign in again, or ask an admin.", said)
	}
}

// explain turns the error of a request to the issuer's endpoints into an *Error.
func (c *Client) explain(err error) error {
	e, answered := errors.AsType[*oauth2.RetrieveError](err)
	if answered && e.ErrorCode != "" && e.Response.StatusCode < http.StatusInternalServerError {
		return refusedBy(e.ErrorCode, e.ErrorDescription)
	}
	return unavailable(c.Issuer, err)
}

// shown makes a text of others fit for a message.
func shown(text string) string { return prose.Printable(fmt.Sprintf("%.200s", text)) }
