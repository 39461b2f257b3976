// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"ferrite/httpapi/internal/param"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// PowerTargets are the targets of PUT states/power.
var PowerTargets = []node.PowerState{node.PowerOn, node.PowerOff, node.Rebooting, node.SoftPowerOff, node.SoftRebooting}

// AllPowerTargets has Ferrite's own too.
var AllPowerTargets = append(slices.Clone(PowerTargets), node.PowerRestore)

// BrokenUpdateArg lets a power request cut another tool's firmware write (P12).
const BrokenUpdateArg = "allow_broken_update"

// PowerArgs are the arguments of a power request besides its target.
var PowerArgs = []string{"timeout", BrokenUpdateArg, KeepOffArg, ForceAfterArg, ReasonArg}

// SetPower checks version and form, in the order of spec power.md section 1 rows 3 to 5; package node checks the rest.
func (c Caller) SetPower(ctx context.Context, n *node.Node, target node.PowerState, args map[string]any) (err error) {
	limit, given := args["timeout"]
	given = given && limit != nil
	var timeout int64
	if given {
		timeout, err = wholeSeconds("timeout", limit)
		if err != nil {
			return err
		}
	}
	// 0 counts as not given here and is refused below (spec power.md section 12).
	if c.Meta.Minor < 27 && (timeout != 0 || target == node.SoftPowerOff || target == node.SoftRebooting) {
		return param.TooNew("soft power actions and timeout", 27)
	}
	if given && (timeout < 1 || timeout > param.MaxSeconds) {
		return invalid("timeout has to be an integer of 1 or more seconds, found %s", wire.Shown(limit))
	}
	m := node.SetPower{Target: target, Timeout: time.Duration(timeout) * time.Second, FailFlow: c.failsFlows()}
	if !slices.Contains(AllPowerTargets, target) {
		return invalid("Invalid power state '%s': wanted one of %s.", wire.Shown(string(target)), prose.OneOf(PowerTargets))
	}
	if err := param.Bool(args, BrokenUpdateArg, &m.BreaksUpdate); err != nil {
		return err
	}
	stop, err := ParseStop(target, args)
	if err != nil {
		return err
	}
	if err := c.AllowStop(stop); err != nil {
		return err
	}
	if stop.Restores {
		return c.Restore(ctx, n, node.RestorePower{Reason: stop.Ends})
	}
	terms, err := c.SelectedBy()
	if err := cmp.Or(err, RefusesStayedOff(n, target, terms)); err != nil {
		return err
	}
	return c.Command(ctx, n, stop.Message(m))
}

// wholeSeconds reads a number of seconds; a fraction is cut off (spec power.md section 12).
func wholeSeconds(name string, v any) (int64, error) {
	switch v := v.(type) {
	case float64:
		if v >= -param.MaxSeconds-1 && v < param.MaxSeconds+1 {
			return int64(v), nil
		}
		return param.MaxSeconds + 1, nil // out of range either way
	case string:
		if i, err := strconv.ParseInt(v, 10, 64); err == nil {
			return i, nil
		}
	}
	return 0, invalid("Expected an integer for %s: %s", name, wire.Shown(v))
}
