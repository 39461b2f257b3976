// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bytes"
	"encoding/json"
	"net/http"
	"slices"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/router"
	"ferrite/httpapi/policy"
	"ferrite/inventory"
	"ferrite/inventory/wire"
	"ferrite/node"
	"ferrite/persistence"
)

// maxEnrolled is how many machines one request may create, so that it ends within seconds.
const maxEnrolled = 100

// Planner checks an enrollment against the existing nodes and the MAC addresses of each; enroll.Planner makes one.
type Planner func(q wire.Enrollment, nodes []*node.Node, macs map[string][]string, offered []wire.Driver) (wire.Plan, error)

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
	}}
}

// showEnrollment is POST /v1/x/enroll/plan. It writes nothing.
func showEnrollment(r *request) error {
	_, plan, err := r.planEnrollment()
	if err != nil {
		return err
	}
	return r.document(plan)
}

// enrollMachines is POST /v1/x/enroll. It creates only what is missing, so it can be repeated.
func enrollMachines(r *request) error {
	q, plan, err := r.planEnrollment()
	if err != nil {
		return err
	}
	machines := plan.Machines
	if len(machines) > maxEnrolled {
		return invalid(`Wanted at most %d machines in one request, found %d: send it several times, with some of the names in "only".`, maxEnrolled, len(machines))
	}
	r.leave()
	status, text := 0, ""
	for i := range machines {
		machines[i].Error = ""                       // the request itself decides
		if status == http.StatusServiceUnavailable { // each further machine would wait for the same timeout
			machines[i].Error = "Not tried after this error: " + text
		} else if err := r.enrollMachine(&machines[i], q.Manage); err != nil {
			status, text = r.statusOf(err)
			machines[i].Error = text
		}
	}
	return r.document(plan)
}

func (r *request) planEnrollment() (q wire.Enrollment, plan wire.Plan, err error) {
	if r.s.cfg.Planner == nil {
		return q, plan, errNoRoute
	}
	if err := r.allow(); err != nil {
		return q, plan, err
	}
	body := json.NewDecoder(bytes.NewReader(r.ctx.PostBody()))
	body.DisallowUnknownFields()
	if err := body.Decode(&q); err != nil {
		return q, plan, invalid("Invalid enrollment: wanted an object with names and bmcs, or with file (base64) and filename: %.200s", err)
	}
	if len(q.Only) > maxEnrolled {
		return q, plan, invalid(`Wanted at most %d names in "only", found %d.`, maxEnrolled, len(q.Only))
	}
	var nodes []*node.Node
	macs := map[string][]string{}
	r.s.cfg.Reader.Nodes(nil, func(n *node.Node) bool { nodes = append(nodes, n); return true })
	persistence.Each(r.s.cfg.Reader, 0, "", func(p *inventory.Port) bool { macs[p.NodeUUID] = append(macs[p.NodeUUID], p.Address); return true })
	if plan, err = r.s.cfg.Planner(q, nodes, macs, r.drivers()); err != nil {
		return q, plan, invalid("%s", err)
	}
	if q.Only != nil {
		plan.Machines = slices.DeleteFunc(plan.Machines, func(m wire.Machine) bool { return !slices.Contains(q.Only, m.Name) })
	}
	if len(plan.Machines) < len(q.Only) {
		return q, plan, invalid(`Wanted the names of different machines of the input in "only", found %d that are not.`, len(q.Only)-len(plan.Machines))
	}
	return q, plan, nil
}

func (r *request) enrollMachine(m *wire.Machine, manage bool) (err error) {
	if m.Refusal != nil {
		return refuse(node.Conflict, "%s", m.Refusal)
	}
	if m.UUID == "" {
		if m.UUID, err = r.subrequest(http.MethodPost, "/nodes", m.Node); err != nil {
			return err
		}
	} else if n, ok := r.s.cfg.Reader.Node(m.UUID); !ok || n.ProvisionState != node.Enroll {
		manage = false
	}
	for _, u := range m.Protection {
		if _, err := r.subrequest(u.Method, "/nodes/"+m.UUID+u.Path, u.Body); err != nil {
			return err
		}
	}
	for _, port := range m.Ports {
		if _, err := r.subrequest(http.MethodPost, "/ports", node.With(port, "node_uuid", m.UUID)); err != nil {
			return err
		}
	}
	for _, u := range m.Updates {
		if _, err := r.subrequest(u.Method, "/nodes/"+m.UUID+u.Path, u.Body); err != nil {
			return err
		}
	}
	if manage && m.Unverified == "" {
		_, err = r.subrequest(http.MethodPut, "/nodes/"+m.UUID+"/states/provision", map[string]any{"target": node.TargetManage})
	}
	return err
}

// subrequest runs another route as the caller, with its policy and audit line, and returns the node that it changed.
func (r *request) subrequest(method, path string, body any) (nodeUUID string, err error) {
	if !r.calls.Allow(method, "/v1"+path) {
		return "", refuse(node.Forbidden, "%s", auth.NoRuleFor(method, "/v1"+path))
	}
	encoded, err := json.Marshal(body)
	if err != nil {
		return "", err
	}
	sub := &request{s: r.s, ctx: &fasthttp.RequestCtx{}, version: wire.Version{Minor: wire.MaxMinor}, id: r.id, global: r.global, user: r.user, userID: r.userID, who: r.who, token: r.token, via: r.via}
	sub.ctx.Init(&fasthttp.Request{}, r.ctx.RemoteAddr(), nil)
	sub.ctx.Request.Header.SetMethod(method)
	sub.ctx.Request.SetRequestURI("/v1" + path)
	sub.ctx.Request.SetBodyRaw(encoded)
	sub.view.Conductor = r.s.ownerOf
	sub.view.Reset(wire.MaxMinor, r.base)
	if sub.route, err = r.s.match(sub, router.Segments(path)); err != nil {
		return "", err
	}
	defer r.s.audit(sub)
	for _, stage := range []func(*request) error{(*request).checkBody, r.s.fresh, (*request).authorize, sub.route.handle} {
		if err := stage(sub); err != nil {
			sub.fail(err)
			return "", err
		}
	}
	return sub.node, nil
}
