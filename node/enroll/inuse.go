// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"ferrite/node"
	"ferrite/node/enroll/intake"
)

// marked reports whether the node was enrolled as in use.
func (e *Enrolled) marked() bool {
	return (&node.Node{Retired: e.Retired, RetiredReason: e.RetiredReason}).EnrolledInUse()
}

// use says why the machine may be in use; "" = it is free.
func (e *Enrolled) use() string {
	switch {
	case intake.Busy(e.State):
		return string(e.State)
	case e.InstanceUUID != "":
		return Allocated
	case e.marked():
		return "enrolled as in use"
	}
	return ""
}

// hold protects a machine that is in use, from the commit that creates its node. The reason of its retirement sets the node's mark.
func (m *Machine) hold(use string) {
	m.InUse, m.maintenance = use, cmp.Or(m.maintenance, node.InUsePrefix+use)
	if own := textOf(m.Body, "retired_reason"); own != "" && useInReason(own) != use {
		use += "; " + own
	}
	m.Body["retired"], m.Body["retired_reason"] = true, node.InUsePrefix+use
}

const howToFree = `"ferrite node set NAME retired=false maintenance=false" declares the machine free`

// planProtection lists the requests that protect a machine in use whose node e exists already; nil = it does not. A file is often older
// than the node, so it marks one that has been taken as free only if the user has allowed that (F4).
func (m *Machine) planProtection(e *Enrolled, allowed bool) {
	switch {
	case m.InUse == "" || m.Refusal != nil:
	case e == nil:
		m.Warnings = append(m.Warnings, fmt.Sprintf("in use (%s), so the node stays in state enroll, retired and in maintenance; %s", m.InUse, howToFree))
	case e.showsUse(m.InUse):
	case !allowed && e.takenAsFree() != "":
		next := advice(m.file.isUploaded(),
			"add --allow mark. If the file is outdated, correct it; --ignore-columns in_use takes all rows as free, new ones too",
			`choose "Mark released nodes again" (allow: ["mark"] in the API). If the file is outdated, correct it; mapping in_use to no field takes all rows as free, new ones too`)
		m.notMarked = fmt.Sprintf("the file says in use (%s), but %s, so it is not marked and can be erased. If the machine is in use, %s", m.InUse, e.takenAsFree(), next)
	case e.InstanceUUID != "" && e.State == node.Available:
		m.cannotMark("is reserved for an instance: remove that instance or allocation")
	case !intake.Idle(e.State):
		m.cannotMark(fmt.Sprintf("is in state %q: check the machine, abort that work or let it end", e.State))
	default:
		m.mark(e)
	}
}

// takenAsFree says how Ferrite or an operator has treated the machine as free; "" = neither has.
func (e *Enrolled) takenAsFree() string {
	switch {
	case e.State == node.Available || !intake.Idle(e.State):
		return fmt.Sprintf("the node is in state %q", e.State)
	case e.Internal.Released:
		return "an operator has released the node"
	}
	return ""
}

func (m *Machine) cannotMark(why string) {
	m.notMarked = fmt.Sprintf("in use (%s), but not marked, because its node %s, then enroll again", m.InUse, why)
	m.Refusal = errors.New(m.notMarked)
}

func (m *Machine) mark(e *Enrolled) {
	n := &node.Node{ProvisionState: e.State, RetiredReason: e.RetiredReason, Maintenance: e.Maintenance}
	for _, w := range intake.Mark(n, textOf(m.Body, "retired_reason"), m.maintenance) {
		for _, q := range w.Requests(e.UUID) {
			q.Path = strings.TrimPrefix(q.Path, intake.NodePath(e.UUID))
			m.Protection = append(m.Protection, q)
		}
	}
	m.Warnings = append(m.Warnings, fmt.Sprintf("in use (%s), so the enrolled node is retired and put into maintenance; %s", m.InUse, howToFree))
}

// showsUse reports whether the node is already marked or deployed, or whether the use is only what its own export says of it.
func (e *Enrolled) showsUse(use string) bool {
	n := node.Node{ProvisionState: e.State, Retired: e.Retired, RetiredReason: e.RetiredReason}
	exported := use == Allocated && e.InstanceUUID != "" || use == string(e.State) && !intake.Idle(e.State)
	return n.InUse() || exported
}

// Allocated is the in_use of an exported node that is reserved for an instance.
const Allocated = "allocated"
