// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"context"

	"ferrite/deploy/instance"
	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/obstacle"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// work is the request of a job, with the caller in whose name it is checked, planned or sent.
type work struct {
	s    *Service
	c    ops.Caller
	ctx  context.Context
	spec inventory.JobSpec
	body string
	verb Verb

	batch bool // for plans: see isBatch

	// For plans; read sets them.
	args       map[string]any    // the body of a power or provision request
	power      node.SetPower     // of a power job
	firmware   firmwareWork      // of a firmware job
	deployment *instance.Request // in that body; nil = there is none
	viewer     *obstacle.Viewer

	refusedRestore error // in a plan: why the job would be refused as a whole

	maintenance *loss.Maintenance // nil = the job neither sets nor ends one
	imageURLs   map[string]string // of the named images
}

func (s *Service) work(ctx context.Context, c ops.Caller, spec inventory.JobSpec, body string) work {
	return work{s: s, c: c, ctx: ctx, spec: spec, body: body, verb: verbOf(spec)}
}

// read parses the body.
func (w *work) read() (err error) {
	if w.spec.Verb == inventory.JobProvision || w.spec.Verb == inventory.JobPower {
		if w.args, err = wire.DecodeObject([]byte(w.body)); err != nil {
			return err
		}
	}
	w.power.Target = node.PowerState(w.spec.Target)
	if err := param.Bool(w.args, ops.BrokenUpdateArg, &w.power.BreaksUpdate); err != nil {
		return err
	}
	w.deployment, err = deploymentIn(w.spec, w.body)
	if err != nil {
		return err
	}
	w.firmware = w.firmwareWork()
	w.viewer = w.c.Obstacles(w.c.Who)
	return nil
}

// find returns a node that the caller may see; nil = there is none.
func (w work) find(uuid string) *node.Node {
	if n, ok := w.c.Store.Node(uuid); ok && w.c.Sees(n) {
		return n
	}
	return nil
}

// authorize refuses a job that the caller could not run on any node. Send checks each node.
func (w work) authorize() error {
	rules := []*policy.Rule{w.verb.rule}
	if w.spec.Verb == inventory.JobPatch {
		changes, err := wire.Nodes.ParsePatch([]byte(w.body), wire.MaxMinor)
		if err != nil {
			return err
		}
		rules = ops.PatchRules(changes)
	}
	for _, rule := range rules {
		if err := w.c.RequireSome(rule); err != nil {
			return err
		}
	}
	return w.allowStop()
}

// checkCalls refuses a job with a request that the access rules of the caller's token do not allow (J4). The rules never change, so they
// are not stored with the job.
func (w work) checkCalls(targets []inventory.JobTarget) error {
	for _, t := range targets {
		if t.UUID == "" {
			continue
		}
		if err := w.c.RequireCall(w.verb.method, t.UUID, t.Name, w.verb.below); err != nil {
			return err
		}
	}
	return nil
}
