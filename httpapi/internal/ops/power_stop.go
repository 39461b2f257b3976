// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"strings"
	"time"
	"unicode/utf8"

	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
)

// The arguments of a power-off that make it an emergency stop (P15).
const (
	KeepOffArg    = "keep_off"
	ForceAfterArg = "force_after"
)

// Stop is what a power request has of those.
type Stop struct {
	Reason     string // "" = the machine is not kept off
	ForceAfter time.Duration
	Restores   bool
}

// ParseStop reads them, and refuses those that do not suit the target.
func ParseStop(target node.PowerState, args map[string]any) (stop Stop, err error) {
	var seconds int
	if err := param.Int(args, ForceAfterArg, 1, param.MaxSeconds, &seconds); err != nil {
		return stop, err
	}
	stop = Stop{Reason: strings.TrimSpace(node.Text(args[KeepOffArg])), ForceAfter: time.Duration(seconds) * time.Second, Restores: target == node.PowerRestore}

	keeps, length := args[KeepOffArg] != nil, utf8.RuneCountInString(stop.Reason)
	switch {
	case keeps && target.Final() != node.PowerOff:
		return stop, invalid("Invalid %s: wanted it only with %q or %q.", KeepOffArg, node.PowerOff, node.SoftPowerOff)
	case keeps && (length == 0 || length > node.MaxKeepOffReason):
		return stop, invalid("Invalid %s: wanted a reason of 1 to %d characters.", KeepOffArg, node.MaxKeepOffReason)
	case seconds > 0 && target != node.SoftPowerOff:
		return stop, invalid("Invalid %s: wanted it only with %q.", ForceAfterArg, node.SoftPowerOff)
	case args["timeout"] != nil && stop != Stop{}:
		return stop, invalid("Invalid timeout: it does not go with %s, %s or %q.", KeepOffArg, ForceAfterArg, node.PowerRestore)
	default:
		return stop, nil
	}
}

// AllowStop refuses a stop that the caller may not make.
func (c Caller) AllowStop(stop Stop) error {
	if (stop.Reason != "" || stop.Restores) && !c.Who.IsOperator() {
		return refuse(node.Forbidden, "A project may not keep a machine off, or end that: ask an operator. Operators are the callers with the system scope, "+
			"unless the policy rule %s says otherwise.", policy.OperatorRule)
	}
	return nil
}

// Message returns the message that stands for a power request with the stop.
func (stop Stop) Message(m node.SetPower) node.Msg {
	switch {
	case stop.Restores:
		return node.RestorePower{}
	case stop.Reason != "":
		return node.KeepOff{Reason: stop.Reason, Soft: m.Target == node.SoftPowerOff, ForceAfter: stop.ForceAfter, BreaksUpdate: m.BreaksUpdate}
	default:
		m.ForceAfter = stop.ForceAfter
		return m
	}
}
