// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"maps"
	"net/http"
	"slices"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// Verb is what a job can do to its nodes.
type Verb struct {
	Keys []string // of a new job, besides selector, verb and Options
	// body makes what is stored and sent to each node. It refuses what would be wrong for every node.
	body func(target string, args map[string]any, patch any) (any, error)

	// The rest is unset for a verb whose jobs are stored as provision jobs.
	single
	send func(r nodeRequest, n *node.Node) error   // calls the operation
	loss func(work, *node.Node) (loss.Loss, error) // for plans
}

// single repeats the route of the request that a verb stands for.
type single struct {
	method, below string // the path below the node
	rule          *policy.Rule
	status        int  // of a success
	asks          bool // the request is refused at once, with 404, if no conductor manages the node; otherwise later, with 400
}

// Verbs has all verbs by their names.
var Verbs = map[string]Verb{
	inventory.JobPower: {
		Keys: []string{"target", "args"}, body: powerBody, send: sendPower, loss: work.ofPower,
		single: single{http.MethodPut, "/states/power", policy.Must("node:set_power_state"), http.StatusAccepted, true},
	},
	inventory.JobProvision: {
		Keys: []string{"target", "args"}, body: provisionBody, send: sendProvision, loss: work.ofProvisionJob,
		single: single{http.MethodPut, "/states/provision", policy.Must("node:set_provision_state"), http.StatusAccepted, true},
	},
	inventory.JobMaintenance: {
		Keys: []string{"target", "args"}, body: maintenanceBody, send: sendMaintenance, loss: work.ofMaintenance,
		single: single{http.MethodPut, "/maintenance", policy.Must("node:set_maintenance"), http.StatusAccepted, false},
	},
	inventory.JobPatch: {
		Keys: []string{"patch"}, body: patchBody, send: sendPatch, loss: work.ofMaintenance,
		single: single{http.MethodPatch, "", policy.Must("node:get"), http.StatusOK, false}, // each field has a rule of its own
	},
	inventory.JobDelete: {
		body: noBody, send: sendDelete, loss: work.ofDelete,
		single: single{http.MethodDelete, "", policy.Must("node:delete"), http.StatusNoContent, false},
	},
	inventory.JobFirmware: {Keys: []string{"args"}, body: firmwareBody},
	inventory.JobBaseline: {Keys: []string{"target", "args"}, body: baselineBody},
}

// verbOf returns the verb of a stored job.
func verbOf(spec inventory.JobSpec) Verb {
	v := Verbs[spec.Verb]
	if spec.Verb == inventory.JobMaintenance && spec.Target == "off" {
		v.method, v.rule, v.send = http.MethodDelete, policy.Must("node:clear_maintenance"), sendMaintenanceEnd
	}
	return v
}

// parseAction reads verb, target, args and patch, and returns the body to send to each node.
func parseAction(spec *inventory.JobSpec, in map[string]any) (body string, err error) {
	if spec.Verb, err = param.String(in, "verb"); err != nil {
		return "", err
	}
	verb, ok := Verbs[spec.Verb]
	if !ok {
		return "", invalid("Invalid verb: wanted one of %s, found %.80q", prose.OneOf(slices.Sorted(maps.Keys(Verbs))), spec.Verb)
	}
	for _, key := range []string{"target", "args", "patch"} {
		if in[key] != nil && !slices.Contains(verb.Keys, key) {
			return "", invalid("The verb %s takes no %s.", spec.Verb, key)
		}
	}
	if slices.Contains(verb.Keys, "target") {
		if spec.Target, err = param.String(in, "target"); err != nil {
			return "", err
		}
	}
	args, ok := in["args"].(map[string]any)
	if !ok && in["args"] != nil {
		return "", invalid("Invalid args: wanted an object.")
	}
	value, err := verb.body(spec.Target, args, in["patch"])
	spec.KeepsOff = spec.Verb == inventory.JobPower && args[ops.KeepOffArg] != nil
	if spec.Verb == inventory.JobFirmware || spec.Verb == inventory.JobBaseline { // a bad image must not reach a second machine
		spec.Verb, spec.Target, spec.WaveSize, spec.MaxFailures = inventory.JobProvision, inventory.JobFirmware, 1, 0
	}
	if err != nil || value == nil {
		return "", err
	}
	if body = string(wire.AppendValue(nil, value)); len(body) > maxBody {
		return "", invalid("The request for each node has %d bytes: wanted at most %d.", len(body), maxBody)
	}
	return body, nil
}
