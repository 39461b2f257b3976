// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
)

// Kind says what sort of refusal an Error is; the API's status follows from it by one table (httpapi).
type Kind string

// Kinds of refusal. The comment is Ironic's status for it.
const (
	Invalid       Kind = "invalid"        // 400 bad value, illegal transition, missing driver_info, in maintenance
	Forbidden     Kind = "forbidden"      // 403 protected node
	NotFound      Kind = "not found"      // 404
	NotAcceptable Kind = "not acceptable" // 406 not in this microversion
	Exists        Kind = "exists"         // 409 name, MAC or instance_uuid taken
	Conflict      Kind = "conflict"       // 409 wrong state for this change
	Locked        Kind = "locked"         // 409 another operation is under way
	Stale         Kind = "stale"          // 409 the node changed since it was read; the API reads and tries again
	Internal      Kind = "internal"       // 500 BMC failure in a synchronous call, defects
	Unavailable   Kind = "unavailable"    // 503 no owner, no quorum, disk low: try again later
	NoHost        Kind = "no valid host"  // 404 (400 at create and update): no conductor serves driver and group
	Unsupported   Kind = "unsupported"    // 400 the driver cannot do this
	Quarantined   Kind = "quarantined"    // 500 the rules failed on this node before (S13)

	PreconditionFailed Kind = "precondition failed" // 412 the record is not at the version of If-Match
)

// Error is a refused or failed request: Op and Node identify the request, Kind classifies the failure, and Text says what was expected
// and what was found. Err is the cause, if any.
type Error struct {
	Op   string // the message's name: "SetPower"
	Node string // UUID or the ident as given
	Kind Kind
	Text string // one sentence for the client
	Err  error

	// Ahead is the number of waiting requests if this one was refused for overload; 0 = refused for another reason.
	Ahead int
	// InTransition marks a Conflict that ends when the node reaches a stable provision state.
	InTransition bool
	// Limit is the limit that an Unavailable request has met. Such a request has changed nothing.
	Limit Limit

	// Outcome says what became of an Unavailable request that met an election, a takeover or overload.
	Outcome Outcome

	WrongState bool // the provision state rules the request out, whatever protects the machine

	// Code names the cause for programs (docs/reference/errors.md); "" = it follows from the other fields.
	Code string
}

// Outcome is what became of a request that was interrupted. The numbers travel between conductors.
type Outcome uint8

// The outcomes.
const (
	NotStated Outcome = iota
	NotDone           // it may be sent again
	NotKnown          // it may have been carried out
)

// Limit names a limit that settings put on requests. The numbers travel between conductors.
type Limit uint8

// The limits.
const (
	NoLimit          Limit = iota
	ConcurrencyLimit       // of the flows that run at once; it ends when one of them does
	TeardownLimit          // of the teardowns in an hour; it lasts until an admin lifts it
)

// Error returns the text for clients, followed by the cause.
func (e *Error) Error() string {
	if e.Err != nil && e.Text == "" {
		return e.Err.Error()
	}
	if e.Err != nil {
		return e.Text + ": " + e.Err.Error()
	}
	return e.Text
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// WithCode sets the code of a new error, and returns that error.
func (e *Error) WithCode(code string) *Error {
	e.Code = code
	return e
}

// Busy reports whether the request was refused only because other work on the node is under way.
func (e *Error) Busy() bool { return e.Kind == Locked || e.InTransition }

// Refuse returns the refusal of request op to a node, which may be nil.
func Refuse(op string, n *Node, k Kind, format string, args ...any) *Error {
	e := &Error{Op: op, Kind: k, Text: fmt.Sprintf(format, args...)}
	if n != nil {
		e.Node = n.UUID
	}
	return e
}

// ErrorCause classifies a node's last_error. "" = there is none, or a conductor up to 0.3.0 has written the record.
type ErrorCause string

// Causes of last_error.
const (
	CauseLogin ErrorCause = "login" // the BMC has refused the login
	CauseOther ErrorCause = "other"
)

// LoginFails reports whether the node's readings fail, or its last operation has failed, because the BMC refuses the login.
func (n *Node) LoginFails() bool {
	switch {
	case n.Refused.OfStored() && n.SyncFails > 0: // the power sync sets last_error only when it gives up
		return true
	case n.ErrorCause == "": // a record up to 0.3.0 has only the text
		return n.oldLoginFails()
	default:
		return n.ErrorCause == CauseLogin
	}
}

// DetailsMark separates the short cause in a last_error from its details, so that clients can show them apart.
const DetailsMark = ". Details: "
