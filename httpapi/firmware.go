// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"net/http"
	"time"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hardware"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

func firmwareRoutes() []route {
	return []route{{
		method: get, path: "/nodes/{node}/firmware", since: 86, rule: policy.Must("node:firmware:get"), handle: strict(withNode(listFirmware)),
		doc: openapi.OK("List firmware versions", openapi.Object("firmware!", openapi.Array(openapi.Lazy(wire.FirmwareComponents.Schema))), "detail", "fields"),
	}, {
		method: get, path: "/x/firmware", rule: policy.Must("node:list"), handle: strict(showFleetFirmware), rank: node.RankBulk,
		doc: openapi.OK("List firmware versions by model", openapi.For[hardware.Report]("FirmwareReport"), "selector", "all"),
	}, {
		method: get, path: "/x/firmware/incomparable", rule: policy.Must("node:list"), handle: strict(showIncomparable), rank: node.RankBulk,
		doc: openapi.OK("Name the nodes whose versions a selector cannot compare", openapi.Object("warnings!", "array of string"), "selector"),
	}}
}

// listFirmware shows the versions that verification and firmware steps have reported. It does not ask the BMC.
func listFirmware(r *request, n *node.Node) error {
	var components []inventory.FirmwareComponent
	if x, ok := persistence.One[inventory.Firmware](r.s.cfg.Store, n.UUID); ok {
		components = x.Components
	}
	l := listing[inventory.FirmwareComponent]{table: wire.FirmwareComponents, envelope: "firmware", since: 86}
	return l.answerUnpaged(r, components)
}

// anyImage is the body of a firmware job whose plan stands for that of any other. A plan asks no server.
const anyImage = `{"component": "bios", "url": "http://image.invalid/firmware"}`

// showFleetFirmware is GET /v1/x/firmware. It asks no BMC.
func showFleetFirmware(r *request) error {
	text, given := r.arg("selector")
	if !given {
		text = "*"
	}
	wanted, _ := r.arg("all")
	all, err := wire.ParseBool("all", cmp.Or(wanted, "false"))
	if err != nil {
		return err
	}
	_, matches, err := r.parseSelector(text)
	if err != nil {
		return err
	}
	census, getFirmware := hardware.NewCensus(r.s.cfg.Hardware.Drivers()), policy.Must("node:firmware:get")
	anyUpdate := forecast{r: r, spec: inventory.JobSpec{Verb: inventory.JobProvision, Target: inventory.JobFirmware}, body: anyImage}
	if err := anyUpdate.read(); err != nil {
		return err
	}
	now := time.Now()
	census.All, census.Planned = all, func(n *node.Node) string {
		if !r.getsCommonPlan(n) {
			return ""
		}
		return r.s.updates.Reason(n, now, anyUpdate.refusal)
	}
	r.s.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		if t := targetOf(n); ops.Finds(r.who, n) && getFirmware.Allows(r.who, t) && matches(n) { // A2
			census.Add(n, getInventory.Allows(r.who, t))
		}
		return true
	})
	return r.marshal(http.StatusOK, census.Report())
}

// getsCommonPlan reports whether no rule refuses or hides a part of the plan to update a node's firmware. Such callers share that plan.
func (r *request) getsCommonPlan(n *node.Node) bool {
	t := targetOf(n)
	if !policy.Must("node:set_provision_state").Allows(r.who, t) {
		return false
	}
	if !r.who.UnderFiles() {
		return true
	}

	update := []node.StepSpec{{Interface: "firmware", Step: "update"}}
	refusal := r.caller().AuthorizeSteps(n, node.SetProvision{CleanSteps: update, ServiceSteps: update}, nil)
	readsCauses := redactedFields["last_error"].rule.Allows(r.who, t) && redactedFields["driver_internal_info"].rule.Allows(r.who, t)
	return refusal == nil && readsCauses
}

func firmwareJobBody(_ string, args map[string]any, _ any) (any, error) {
	if err := param.Only(args, hardware.UpdateArgs...); err != nil {
		return nil, err
	}
	if err := hardware.Update(args).Check(); err != nil {
		return nil, invalid("Invalid firmware update: %s.", err)
	}
	return map[string]any(hardware.Update(args).Stored()), nil
}

// mixedModelsOption belongs to a retry and its plan. A new job has it among its args.
const mixedModelsOption = "allow_mixed_models"

// retryBody applies that option to the request of a stored job; nil = it is not given.
func retryBody(spec inventory.JobSpec, body string, option any) (string, error) {
	if option == nil {
		return hardware.RetryBody(spec, body, false), nil
	} else if !spec.UpdatesFirmware() {
		return "", invalid("Only a firmware job takes %s.", mixedModelsOption)
	}
	allowed, err := wire.ParseBool(mixedModelsOption, option)
	return hardware.RetryBody(spec, body, allowed), err
}

// admitUpdate applies confirm_active to the targets of a firmware job. A dry run goes on to report the refusals by node.
func (r *request) admitUpdate(spec inventory.JobSpec, body string, targets []inventory.JobTarget, args map[string]any, find func(uuid string) *node.Node) error {
	var confirmed bool
	switch err := param.Bool(args, "confirm_active", &confirmed); {
	case err != nil:
		return err
	case !spec.UpdatesFirmware() && args["confirm_active"] != nil:
		return invalid("Only a firmware job takes confirm_active.")
	case !spec.UpdatesFirmware():
		return nil
	case !spec.Wait:
		return invalid("A firmware job must wait for each node, or it could not stop after a failure. Remove the option wait.")
	}
	update := r.s.firmwareWorkOf(spec, body)
	ofNodes := update.Admit(r.s.cfg.Hardware.Drivers(), targets, confirmed, find)
	ofChildren := hardware.AdmitChildren(targets, confirmed, forecast{r: r, spec: spec, body: body}.stoppedInUse)
	if err := cmp.Or(ofNodes, ofChildren); err != nil && !spec.DryRun {
		return err
	}
	_, err := update.CheckModels(targets, find)
	return err
}

// chooseUpdate returns the body of the provision request that updates one node of a job.
func (r *request) chooseUpdate(spec inventory.JobSpec, body string, work firmwareWork, n *node.Node, target inventory.JobTarget) (string, error) {
	stopped := forecast{r: r, spec: spec, body: body}.stoppedInUse(n.UUID)
	chosen, err := work.Request(r.s.cfg.Hardware.Drivers(), n, target)
	return string(chosen), cmp.Or(err, hardware.CheckChildren(target, stopped))
}
