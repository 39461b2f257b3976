// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory"
)

// Guards are the restrictions beside the policy.
type Guards struct {
	AgentTLS         bool `setting:"agent.require_tls"`
	RamdiskEndpoints bool `setting:"api.enable_ramdisk_endpoints"`
	OwnNodes         bool `setting:"api.project_admin_can_manage_own_nodes"`
	OwnAddresses     bool `setting:"api.project_can_set_addresses"`
	PublicSensors    bool `setting:"api.public_sensor_metrics"`

	URLHosts       []string `setting:"project_url_hosts"`
	ProjectStorage int64    `setting:"project_storage_mb*MB"`
}

// refuseAgents closes the agents' routes where api.enable_ramdisk_endpoints is off.
func (s *Server) refuseAgents(resource string) error {
	if resource = strings.TrimSuffix(resource, ".json"); s.cfg.Guards.RamdiskEndpoints || !ofAgents[resource] {
		return nil
	}
	return refuse(node.Forbidden, "Access was denied to the following resource: /v1/%s. This conductor does not serve agents "+
		"(api.enable_ramdisk_endpoints is false): set agent_api_url to one that does.", resource)
}

// guardMAC keeps a project from claiming a network card, by which a booting machine would be taken for its node. x is the resource
// that m creates or changes.
func (r *request) guardMAC(x any, m node.Msg) error {
	claims := false
	switch m := m.(type) {
	case inventory.Create[inventory.Port]:
		claims = true
	case inventory.Update[inventory.Port]:
		old, _ := x.(*inventory.Port)
		claims = m.Want.Address != old.Address
	}
	if claims && !r.caller().MayAddress() {
		return ops.AddressRefused("the address of a port")
	}
	return nil
}

// guardSwitchPort keeps a project from naming a switch port, which Neutron would move into the project's network whichever machine it
// belongs to. The node's network interface does not matter, because the project may change it later. x is as for guardMAC.
func (r *request) guardSwitchPort(x any, m node.Msg) error {
	var old, next map[string]any
	switch m := m.(type) {
	case inventory.Create[inventory.Port]:
		next = m.New.LocalLinkConnection
	case inventory.Update[inventory.Port]:
		was, _ := x.(*inventory.Port)
		old, next = was.LocalLinkConnection, m.Want.LocalLinkConnection
	}
	if r.who.IsOperator() || len(old)+len(next) == 0 || reflect.DeepEqual(old, next) {
		return nil
	}
	for _, skills := range r.s.cfg.Hardware.Drivers() {
		if skills.BindsVIFs() {
			return ops.OnlyOperators("change a port's local_link_connection, because Neutron configures that switch port")
		}
	}
	return nil
}

// admitScraper reports whether a request may read /metrics/sensors, which names the nodes of all projects. If not, it is answered.
func (s *Server) admitScraper(ctx *fasthttp.RequestCtx) bool {
	if s.cfg.Guards.PublicSensors {
		return true
	}
	r := &request{s: s, ctx: ctx, base: s.base(ctx)}
	if err := s.authenticate(r, false); err != nil {
		r.fail(err)
		return false
	}
	if !policy.Must("node:sensors:get").AllowsAll(r.who) || !listNode.AllowsAll(r.who) {
		ctx.Error("/metrics/sensors shows the nodes of all projects: wanted a system reader, found "+r.who.String()+".\n", http.StatusForbidden)
		setCode(ctx, errcode.Forbidden)
		return false
	}
	return true
}

// guardWrittenSteps checks the steps that m writes into a runbook or a deploy template.
func (r *request) guardWrittenSteps(m node.Msg) error {
	switch m := m.(type) {
	case inventory.Create[inventory.Runbook]:
		return r.guardRunbookSteps(m.New.Steps)
	case inventory.Update[inventory.Runbook]:
		if slices.Contains(m.Changed, "steps") {
			return r.guardRunbookSteps(m.Want.Steps)
		}
	case inventory.Create[inventory.DeployTemplate]:
		return r.caller().GuardStepURLs(m.New.Steps)
	case inventory.Update[inventory.DeployTemplate]:
		if slices.Contains(m.Changed, "steps") {
			return r.caller().GuardStepURLs(m.Want.Steps)
		}
	}
	return nil
}

func (r *request) guardRunbookSteps(steps []node.StepSpec) error {
	return cmp.Or(r.caller().RequireSteps(steps, policy.Target{}), r.caller().GuardStepURLs(steps))
}
