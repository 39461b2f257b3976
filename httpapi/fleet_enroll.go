// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/internal/text/hostrange"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// maxEnrolled is how many machines one request may create, so that it ends within seconds.
const maxEnrolled = 100

// Planner checks an enrollment against the existing nodes and the MAC addresses of each; enroll.Planner makes one.
type Planner func(q wire.Enrollment, nodes []*node.Node, macs map[string][]string, offered []wire.Driver) (wire.Plan, error)

const arrivalHelp = `The caller needs the right to create the node, and the rights of the single requests that would make the same changes.
The audit log names those requests. Rights and values are checked before the first write, and a new node is stored together with its ports.

If the answer has "awaits", wait until the node is in that state, and send the same request again. A refusal is in "error" and "status",
and so is a serial number that is not the BMC's. A node that is about to be verified, or has failed that, also gets the other keys of its driver.`

func enrollRoutes() []route {
	enrollment := openapi.Object("names", "string", "bmcs", "string", "file", "string", "filename", "string", "defaults", "object", "only", "array of string", "manage", "bool",
		"columns", "object", "ignore_other_columns", "bool", "allow", "array of string")
	machines := openapi.Object("machines!", openapi.Array(openapi.For[wire.Machine]("Machine")), "warnings", "array of string")
	return []route{{
		method: post, path: "/x/enroll", rule: policy.Must("node:enroll"), handle: enrollMachines, noHost: http.StatusBadRequest, rank: node.RankBulk,
		doc: openapi.Call("Create nodes and ports from host ranges or a file", http.StatusOK, enrollment, machines),
	}, {
		method: post, path: "/x/enroll/plan", rule: policy.Must("node:enroll"), handle: showEnrollment, rank: node.RankBulk,
		doc: openapi.Call("Check host ranges or a file of machines", http.StatusOK, enrollment, machines),
	}, {
		method: post, path: "/x/enroll/machine", rule: policy.Must("node:create"), handle: strict(enrollMachine),
		noHost: http.StatusBadRequest, rank: node.RankBulk,
		doc: openapi.Call("Enroll one machine, or take it over from Ironic", http.StatusOK,
			openapi.For[wire.Arrival]("Arrival"), openapi.For[wire.Arrived]("Arrived")).Explained(arrivalHelp),
	}}
}

// showEnrollment is POST /v1/x/enroll/plan. It writes nothing.
func showEnrollment(r *request) error {
	plan, err := r.planEnrollment()
	if err != nil {
		return err
	}
	return r.document(plan)
}

// enrollMachines is POST /v1/x/enroll. It creates only what is missing, so it can be repeated.
func enrollMachines(r *request) error {
	plan, err := r.planEnrollment()
	if err != nil {
		return err
	}
	machines := plan.Machines
	if len(machines) > maxEnrolled {
		return invalid(`Wanted at most %d machines in one request, found %d: send it several times, with some of the names in "only".`, maxEnrolled, len(machines))
	}
	r.leave()

	status, text := 0, ""
	warned := map[string][]string{}
	for i := range machines {
		m := &machines[i]
		if status == http.StatusServiceUnavailable { // each further machine would wait for the same timeout
			m.Error = "Not tried after this error: " + text
			m.Code, m.Retry = errcode.NotDone, errcode.Later
			continue
		}

		if err := r.enrollPlanned(m); err != nil {
			status, text = r.statusOf(err)
			m.Error = text
			m.Code = ops.CodeOf(err)
			m.Retry = errcode.RetryOf(m.Code)
		}
		for _, warning := range m.Warnings {
			warned[warning] = append(warned[warning], m.Name)
		}
	}

	for _, warning := range slices.Sorted(maps.Keys(warned)) {
		plan.Warnings = append(plan.Warnings, hostrange.Fold(warned[warning])+": "+warning)
	}
	return r.document(plan)
}

func (r *request) planEnrollment() (plan wire.Plan, err error) {
	if r.s.cfg.Planner == nil {
		return plan, errNoRoute
	}
	if err := r.allow(); err != nil {
		return plan, err
	}
	var q wire.Enrollment
	body := json.NewDecoder(bytes.NewReader(r.ctx.PostBody()))
	body.DisallowUnknownFields()
	if err := body.Decode(&q); err != nil {
		return plan, invalid("Invalid enrollment: wanted an object with names and bmcs, or with file (base64) and filename: %.200s", err)
	}
	if len(q.Only) > maxEnrolled {
		return plan, invalid(`Wanted at most %d names in "only", found %d.`, maxEnrolled, len(q.Only))
	}
	var nodes []*node.Node
	macs := map[string][]string{}
	r.s.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		nodes = append(nodes, n)
		macs[n.UUID] = r.s.cfg.Store.PortAddresses(n.UUID)
		return true
	})
	if plan, err = r.s.cfg.Planner(q, nodes, macs, r.drivers()); err != nil {
		return plan, invalid("%s", err)
	}
	if q.Only != nil {
		plan.Machines = slices.DeleteFunc(plan.Machines, func(m wire.Machine) bool { return !slices.Contains(q.Only, m.Name) })
	}
	if len(plan.Machines) < len(q.Only) {
		return plan, invalid(`Wanted the names of different machines of the input in "only", found %d that are not.`, len(q.Only)-len(plan.Machines))
	}
	return plan, nil
}

// enrollPlanned enrolls one machine of a plan, and gives it its verdict.
func (r *request) enrollPlanned(m *wire.Machine) error {
	if m.Refusal != nil {
		return refuse(node.Conflict, "%s", m.Refusal)
	}

	outcome, err := r.arrive(m.Arrival)
	if outcome.State != "" {
		m.UUID = m.Arrival.UUID
	}
	m.Take(outcome)
	m.Verifying = outcome.Awaits != "" || outcome.State == node.Verifying
	if m.Verifying {
		m.VerificationError = ""
	}
	return err
}

// enrollMachine is POST /v1/x/enroll/machine. A refusal of the machine is part of the answer, which says how far the work has come.
func enrollMachine(r *request) error {
	if _, err := wire.DecodeObject(r.ctx.PostBody()); err != nil {
		return err
	}
	var a wire.Arrival
	body := json.NewDecoder(bytes.NewReader(r.ctx.PostBody()))
	body.DisallowUnknownFields()
	body.UseNumber()
	if err := body.Decode(&a); err != nil {
		return invalid("Invalid machine: wanted an object with uuid and node: %.200s", err)
	}

	r.unchanged = true // each write has its own audit line
	outcome, err := r.arrive(a)
	if err != nil {
		outcome.Status, outcome.Error = r.statusOf(err)
		outcome.Code = ops.CodeOf(err)
		outcome.Retry = errcode.RetryOf(outcome.Code)
	}
	return r.document(outcome)
}

// arrive runs the operation for a machine's source. Its bodies are those of the latest microversion.
func (r *request) arrive(a wire.Arrival) (wire.Arrived, error) {
	r.version.Minor = wire.MaxMinor
	defer func() { r.node = "" }()

	q := ops.Enrollment{Arrival: a, Into: registry{r}}
	if a.Ironic != nil {
		return ops.TakeOver(context.Background(), r.caller(), q)
	}
	return ops.Enroll(context.Background(), r.caller(), q)
}
