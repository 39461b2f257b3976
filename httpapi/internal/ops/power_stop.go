// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/internal/text/prose"
	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/node/inventory/selector"
)

// The arguments of a power-off that make it an emergency stop (P15).
const (
	KeepOffArg    = "keep_off"
	ForceAfterArg = "force_after"
	ReasonArg     = "reason" // of the stop that a restore ends
)

// Stop is what a power request has of those.
type Stop struct {
	Reason     string // "" = the machine is not kept off
	ForceAfter time.Duration
	Restores   bool
	Ends       string // with Restores: the reason that ends; "" = the only one
}

// ParseStop reads them, and refuses those that do not suit the target.
func ParseStop(target node.PowerState, args map[string]any) (stop Stop, err error) {
	var seconds int
	if err := param.Int(args, ForceAfterArg, 1, param.MaxSeconds, &seconds); err != nil {
		return stop, err
	}
	stop = Stop{Reason: strings.TrimSpace(node.Text(args[KeepOffArg])), ForceAfter: time.Duration(seconds) * time.Second, Restores: target == node.PowerRestore}
	stop.Ends = strings.TrimSpace(node.Text(args[ReasonArg]))

	keeps, length := args[KeepOffArg] != nil, utf8.RuneCountInString(stop.Reason)
	switch {
	case keeps && target.Final() != node.PowerOff:
		return stop, invalid("Invalid %s: wanted it only with %q or %q.", KeepOffArg, node.PowerOff, node.SoftPowerOff)
	case keeps && (length == 0 || length > node.MaxKeepOffReason):
		return stop, invalid("Invalid %s: wanted a reason of 1 to %d characters.", KeepOffArg, node.MaxKeepOffReason)
	case args[ReasonArg] != nil && (!stop.Restores || stop.Ends == ""):
		return stop, invalid("Invalid %s: wanted it only with %q, as the text of the stop that ends.", ReasonArg, node.PowerRestore)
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
		return node.RestorePower{Reason: stop.Ends}
	case stop.Reason != "":
		return node.KeepOff{Reason: stop.Reason, Soft: m.Target == node.SoftPowerOff, ForceAfter: stop.ForceAfter, BreaksUpdate: m.BreaksUpdate}
	default:
		m.ForceAfter = stop.ForceAfter
		return m
	}
}

// Restore sends a restore. A member of 0.10.0 would end all of a node's stops, so it gets no restore that is meant for none of them.
func (c Caller) Restore(ctx context.Context, n *node.Node, m node.RestorePower) error {
	if err := cmp.Or(node.RefusesRestore(m.Reason, n), CheckStopReason(m.Reason, n)); err != nil {
		return err
	}
	return c.Command(ctx, n, m)
}

// CheckStopReason refuses to end a reason that none of the nodes has, which may be a typo. If none is kept off, the request is a repeat.
func CheckStopReason(reason string, nodes ...*node.Node) error {
	all := node.StopReasons(nodes...)
	if len(all) == 0 || slices.ContainsFunc(nodes, func(n *node.Node) bool { return n.HasStop(reason) }) {
		return nil
	}
	return errcode.Mark(errcode.UnknownReason, refuse(node.Conflict,
		"Nothing was restored, because no stop has the reason %.200q. Give the exact text of one: %s.", redact.URLSecrets(reason), prose.OneOf(all)))
}

// RefusesStayedOff keeps a start of all machines that have stayed off away from those that a restore has left off on purpose (P15).
// terms are those by which the node was selected.
func RefusesStayedOff(n *node.Node, target node.PowerState, terms string) error {
	needsPerson := n.StayedOff() && (n.Maintenance || n.InterruptedByStop())
	if !needsPerson || target.Final() != node.PowerOn {
		return nil
	}
	if s, err := selector.Parse(terms); err == nil && s.WantsStayedOff() {
		return errcode.Mark(errcode.LeftOff, refuse(node.Conflict, "The machine is not started with all that have stayed off, because it is in "+
			`maintenance or its work was interrupted. Check it with "ferrite node show", and start it by its name.`))
	}
	return nil
}
