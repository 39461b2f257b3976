// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/pace"
	"ferrite/node/inventory/wire"
	"ferrite/persistence/clusterversion"
)

// Bounds of a job.
const (
	maxJobNodes   = 100_000
	maxJobBody    = 256 << 10 // bytes; it is sealed into one log entry
	maxFieldTerms = 8 << 10   // bytes; each step of a job rewrites them
	shownSelector = 500       // bytes
)

// jobOptions are the keys that a new job and a retry have in common.
var jobOptions = []string{"uuid", "concurrency", "wave_size", "interval", "max_failures", "timeout", "wait", "dry_run", "confirm_active", "expect_in_use"}

// jobVerbs turn the target and the arguments of a job into the body of the single request. They refuse what would be wrong
// for every node; the handler of that request checks the rest.
var jobVerbs = map[string]struct {
	keys []string // the job keys that the verb accepts
	body func(target string, args map[string]any, patch any) (any, error)
}{
	inventory.JobPower:       {[]string{"target", "args"}, powerJobBody},
	inventory.JobProvision:   {[]string{"target", "args"}, provisionJobBody},
	inventory.JobMaintenance: {[]string{"target", "args"}, maintenanceJobBody},
	inventory.JobFirmware:    {[]string{"args"}, firmwareJobBody},
	inventory.JobBaseline:    {[]string{"target", "args"}, baselineJobBody},
	inventory.JobPatch:       {[]string{"patch"}, patchJobBody},
	inventory.JobDelete:      {nil, func(string, map[string]any, any) (any, error) { return nil, nil }},
}

// parseJobAction reads verb, target, args and patch, and returns the body to send to each node.
func parseJobAction(spec *inventory.JobSpec, in map[string]any) (body string, err error) {
	if spec.Verb, err = param.String(in, "verb"); err != nil {
		return "", err
	}
	verb, ok := jobVerbs[spec.Verb]
	if !ok {
		return "", invalid("Invalid verb: wanted one of %s, found %.80q", prose.OneOf(slices.Sorted(maps.Keys(jobVerbs))), spec.Verb)
	}
	for _, key := range []string{"target", "args", "patch"} {
		if in[key] != nil && !slices.Contains(verb.keys, key) {
			return "", invalid("The verb %s takes no %s.", spec.Verb, key)
		}
	}
	if slices.Contains(verb.keys, "target") {
		if spec.Target, err = param.String(in, "target"); err != nil {
			return "", err
		}
	}
	args, ok := in["args"].(map[string]any)
	if !ok && in["args"] != nil {
		return "", invalid("Invalid args: wanted an object.")
	}
	value, err := verb.body(spec.Target, args, in["patch"])
	if spec.Verb == inventory.JobFirmware || spec.Verb == inventory.JobBaseline { // a bad image must not reach a second machine
		spec.Verb, spec.Target, spec.WaveSize, spec.MaxFailures = inventory.JobProvision, inventory.JobFirmware, 1, 0
	}
	if err != nil || value == nil {
		return "", err
	}
	if body = string(wire.AppendValue(nil, value)); len(body) > maxJobBody {
		return "", invalid("The request for each node has %d bytes: wanted at most %d.", len(body), maxJobBody)
	}
	return body, nil
}

func powerJobBody(target string, args map[string]any, _ any) (any, error) {
	if !slices.Contains(ops.PowerTargets, node.PowerState(target)) {
		return nil, invalid("Invalid target: wanted one of %s, found %.80q", prose.OneOf(ops.PowerTargets), target)
	}
	return node.With(args, "target", target), cmp.Or(
		param.Only(args, ops.PowerArgs...),
		param.Int(args, "timeout", 1, param.MaxSeconds, new(int)),
		param.Bool(args, ops.BrokenUpdateArg, new(bool)),
	)
}

// requireJobsRisk refuses a power job that accepts a broken update while a conductor may run it that would fail it.
func (r *request) requireJobsRisk(spec inventory.JobSpec, body string) error {
	if spec.Verb != inventory.JobPower || r.s.cfg.Versions == nil {
		return nil
	}
	if args, _ := wire.DecodeObject([]byte(body)); args[ops.BrokenUpdateArg] == nil { // powerJobBody has made it
		return nil
	}

	ctx, cancel := r.waitContext()
	defer cancel()
	return r.s.cfg.Versions.Require(ctx, clusterversion.BrokenUpdates)
}

func provisionJobBody(target string, args map[string]any, _ any) (any, error) {
	if _, known := node.VerbSince(target, ""); !known {
		return nil, invalid("Invalid target: wanted one of %s, found %.80q", prose.OneOf(node.Verbs()), target)
	}
	if args[deploymentArg] != nil {
		return deploymentJobBody(target, args)
	}
	err := param.Only(args, ops.ProvisionArgs...)
	if err == nil && args["runbook"] == nil { // whether a runbook fits depends on the node
		_, err = wire.Provision(target, args, wire.MaxMinor, nil)
	}
	return node.With(args, "target", target), err
}

// patchJobBody leaves the operations to authorizeJob, which has to parse them.
func patchJobBody(_ string, _ map[string]any, patch any) (any, error) {
	if ops, _ := patch.([]any); len(ops) == 0 {
		return nil, invalid(`Invalid patch: wanted a list of operations like {"op": "add", "path": "/extra/rack", "value": "r07"}.`)
	}
	return patch, nil
}

// parseJobOptions overwrites the options that are given.
func parseJobOptions(spec *inventory.JobSpec, in map[string]any) error {
	err := cmp.Or(
		param.Int(in, "concurrency", 1, pace.Most, &spec.Concurrency),
		param.Int(in, "wave_size", 0, maxJobNodes, &spec.WaveSize),
		param.Int(in, "max_failures", 0, maxJobNodes, &spec.MaxFailures),
		param.Seconds(in, "interval", &spec.Interval),
		param.Seconds(in, "timeout", &spec.Timeout),
		param.Bool(in, "wait", &spec.Wait),
		param.Bool(in, "dry_run", &spec.DryRun),
	)
	if err == nil && spec.Interval > 0 && spec.WaveSize == 0 {
		return invalid("The interval is the pause between waves: wanted a wave_size with it.")
	}
	return err
}

// countInUse applies expect_in_use to the targets of a new job (J7). A retry without it keeps the machines that the first job counted.
func countInUse(spec *inventory.JobSpec, in map[string]any, targets []inventory.JobTarget, machines inventory.Machines) error {
	expected := -1
	if err := param.Int(in, "expect_in_use", 0, math.MaxInt32, &expected); err != nil || expected < 0 {
		return err
	}
	return spec.CountInUse(expected, targets, machines)
}
