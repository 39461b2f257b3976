// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"errors"
	"net"
	"strings"
)

// Kind says what an error means for the caller.
type Kind string

// The kinds of errors.
const (
	Invalid      Kind = "cannot be asked"        // the address or a parameter is wrong; nothing was sent
	Gone         Kind = "does not answer"        // no connection, or no answer in time: it may come back, or be another one then
	Busy         Kind = "is busy"                // it is running another command: read the list
	Unauthorized Kind = "refuses the token"      // another agent, or one that has restarted: read the record again
	Missing      Kind = "does not know this"     // a command's id from before its start, or a command that it does not have
	Refused      Kind = "refuses this"           // the request is wrong; a retry will not help
	Broken       Kind = "gives no proper answer" // not an agent, or one that stays broken until it restarts
	Failed       Kind = "has failed"             // a command's outcome
	Mismatch     Kind = "has other hardware managers than when its steps were read"
)

// Error describes a failed request to an agent.
type Error struct {
	Kind  Kind
	Op    string // what was wanted: "standby.sync", "list of commands"
	Agent string // callback URL and version
	Text  string // what the agent said, "" = nothing
	Sent  bool   // the agent may have got the request
	Err   error  // the cause, nil = the agent's answer
}

func (e *Error) Error() string {
	var b strings.Builder
	b.WriteString("agent")
	if e.Agent != "" {
		b.WriteString(" " + e.Agent)
	}
	b.WriteString(" " + string(e.Kind) + " (" + e.Op + ")")
	if e.Text != "" {
		b.WriteString(": " + e.Text)
	}
	if e.Err != nil {
		b.WriteString(": " + e.Err.Error())
	}
	return b.String()
}

func (e *Error) Unwrap() error { return e.Err }

// Is reports whether an error of this package is of a kind.
func Is(err error, kind Kind) bool {
	var e *Error
	return errors.As(err, &e) && e.Kind == kind
}

// Deaf reports whether a request timed out after its connection was accepted. The kernel does that for an agent that is too busy to answer.
func Deaf(err error) bool {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return false
	}
	return Is(err, Gone) && errors.Is(err, context.DeadlineExceeded)
}

// ErrCertificate is a cause of Gone that waiting does not cure: another agent answers at the address.
var ErrCertificate = errors.New("it shows another certificate than its heartbeat brought")
