// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"ferrite/inventory/wire"
	"ferrite/node"
)

// inUseHeading matches the folded headings that plainly mean in_use, like "In use?", "InUse" and "Currently in use (y/n)".
var inUseHeading = regexp.MustCompile(`^[^\pL\d]*((is|currently|still|machine|server|node|host)_?)*in_?use[^\pL\d]*(\(.*\)|\[.*\]|y(es)?_?/_?no?|now|by)?[^\pL\d]*$`)

// idleStates are those in which a node has no instance, and no work under way that disturbs its machine.
var idleStates = []node.State{node.Enroll, node.Verifying, node.Manageable, node.Available, node.InspectFailed, node.CleanFailed, node.AdoptFailed}

// isBusy reports whether the machine of a node in a state may run somebody's system, or Ferrite is working on it.
func isBusy(state node.State) bool {
	return state == node.AdoptFailed || !slices.Contains(idleStates, state)
}

// marked reports whether the node was enrolled as in use.
func (e *Enrolled) marked() bool {
	return (&node.Node{Retired: e.Retired, RetiredReason: e.RetiredReason}).EnrolledInUse()
}

// use says why the machine may be in use; "" = it is free.
func (e *Enrolled) use() string {
	switch {
	case isBusy(e.State):
		return string(e.State)
	case e.InstanceUUID != "":
		return Allocated
	case e.marked():
		return "enrolled as in use"
	}
	return ""
}

// meansInUse reports whether a heading is a spelling of in_use. Leaving such a column out would let the machines be erased.
func meansInUse(heading string) bool {
	name := folded(heading)
	likely := strings.Contains(name, "in_use") || strings.Contains(name, "inuse") // this runs for every key of every row
	return likely && inUseHeading.MatchString(name)
}

// MeansFree reports whether a value of the column in_use says that the machine may be erased.
func MeansFree(use string) bool {
	return slices.Contains([]string{"", "no", "n", "false", "0"}, strings.ToLower(use))
}

// hold protects a machine that is in use, from the commit that creates its node. The reason of its retirement sets the node's mark.
func (m *Machine) hold(use string) {
	m.InUse, m.maintenance = use, cmp.Or(m.maintenance, node.InUsePrefix+use)
	if own := textOf(m.Body, "retired_reason"); own != "" {
		use += "; " + own
	}
	m.Body["retired"], m.Body["retired_reason"] = true, node.InUsePrefix+use
}

// planProtection lists the requests that protect a machine in use whose node e exists already; nil = it does not. It fails if they cannot.
func (m *Machine) planProtection(e *Enrolled) error {
	const release = `"ferrite node set NAME retired=false maintenance=false" releases it`
	switch {
	case m.InUse == "":
		return nil
	case e == nil:
		m.Warnings = append(m.Warnings, fmt.Sprintf("in use (%s), so the node stays in state enroll, retired and in maintenance; %s", m.InUse, release))
		return nil
	case e.showsUse(m.InUse):
		return nil
	case e.InstanceUUID != "" && e.State == node.Available:
		return fmt.Errorf("in use (%s), but its node is reserved for instance %s: remove that instance or allocation, then enroll again", m.InUse, e.InstanceUUID)
	case !slices.Contains(idleStates, e.State):
		return fmt.Errorf("in use (%s), but its node is in state %q: check the machine, abort that work or let it end, then enroll again", m.InUse, e.State)
	}
	if e.State == node.Available { // it cannot be retired there
		m.Protection = append(m.Protection, wire.Update{Method: http.MethodPut, Path: "/states/provision", Body: map[string]any{"target": "manage"}})
	}
	reason := textOf(m.Body, "retired_reason")
	if e.RetiredReason != "" && !strings.HasSuffix(reason, e.RetiredReason) {
		reason += "; " + e.RetiredReason
	}
	m.Protection = append(m.Protection, wire.Update{Method: http.MethodPatch, Body: []map[string]any{
		{"op": "add", "path": "/retired", "value": true}, {"op": "add", "path": "/retired_reason", "value": reason},
	}})
	if !e.Maintenance {
		m.Protection = append(m.Protection, wire.Update{Method: http.MethodPut, Path: "/maintenance", Body: map[string]any{"reason": m.maintenance}})
	}
	m.Warnings = append(m.Warnings, fmt.Sprintf("in use (%s), so the enrolled node is retired and put into maintenance; %s", m.InUse, release))
	return nil
}

// showsUse reports whether the node is already marked or deployed, or whether the use is only what its own export says of it.
func (e *Enrolled) showsUse(use string) bool {
	n := node.Node{ProvisionState: e.State, Retired: e.Retired, RetiredReason: e.RetiredReason}
	exported := use == Allocated && e.InstanceUUID != "" || use == string(e.State) && !slices.Contains(idleStates, e.State)
	return n.InUse() || exported
}

// Allocated is the in_use of an exported node that is reserved for an instance.
const Allocated = "allocated"
