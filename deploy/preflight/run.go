// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"ferrite/bmc"
	"ferrite/internal/openstack"
	"ferrite/node"
	"ferrite/node/flowplan"
)

// run is the check of one request.
type run struct {
	*Checker
	who  Caller
	n    *node.Node
	m    node.SetProvision
	plan flowplan.Plan
}

// failure is a check that has not passed.
type failure struct {
	err        error
	use        node.Use
	deferred   bool // it concerns only the cleaning after a tear down
	unanswered bool // a Source could not be asked
}

// unavailable reports whether a service has failed, so that nothing is known about the file.
func (f *failure) unavailable() bool {
	_, ofService := errors.AsType[*openstack.Error](f.err)
	return f.unanswered || ofService && !errors.As(f.err, new(Denial))
}

func (c *Checker) begin(who Caller, n *node.Node, m node.SetProvision) *run {
	r := &run{Checker: c, who: who, n: n, m: m}
	r.makePlan()
	return r
}

// makePlan plans the request. The content of its config drive is left out of that, because the driver's own check packs it.
func (r *run) makePlan() {
	m := r.m
	if url, _ := m.Configdrive.(string); m.Configdrive != nil && !strings.HasPrefix(url, "http") {
		m.Configdrive = node.Large{}
	}
	if r.plan = r.Planner.Plan(r.n, m); r.m.Configdrive != nil {
		r.plan.Node = r.plan.Node.WithDrive(r.m.Configdrive)
	}
}

// replan plans again if the servers' answers can change the plan.
func (r *run) replan() {
	if len(r.m.Images) > 0 || r.m.Resolved != nil {
		r.makePlan()
	}
}

// admit asks the Sources whether the caller may use the files that the node names.
func (r *run) admit(ctx context.Context) *failure {
	if len(r.Sources) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, Wait)
	defer cancel()
	for k := range r.plan.Flows {
		flow := &r.plan.Flows[k]
		for _, f := range flow.Files {
			s := r.source(f.Value)
			if s == nil || !flowplan.NeedsAccessCheck(r.n, flow, f) {
				continue
			}
			r.who.wait()
			switch err := s.Admit(ctx, r.who, f, &r.m); {
			case errors.As(err, new(Denial)):
				return &failure{err: fmt.Errorf("%s: %w", f.Key, err), use: f.Use, deferred: flow.Follows}
			case err != nil:
				return &failure{err: err, use: f.Use, deferred: flow.Follows, unanswered: true}
			}
		}
	}
	return nil
}

func (r *run) driver(name string) *bmc.Driver {
	if r.Drivers == nil {
		return nil
	}
	return r.Drivers(name)
}

// resolve looks at the image of a deployment anew, whatever an earlier one has found. A registry thereby checks the pull secret, also for
// an image that is cached (A6). If only the machines may reach its server, instance_info alone chooses the interface. An instance from
// a registry's disk image is not rebooted on that guess.
func (r *run) resolve(ctx context.Context) error {
	if r.plan.Flow(node.FlowDeploy) == nil || r.n.InstanceInfo[node.ImageSource] == nil || r.plan.Node.LiesOnVolume() {
		return nil
	}
	d := r.driver(r.n.ConfiguredDeploy()) // the interface that it chooses may not be enabled
	if d == nil || d.Image == nil {
		return nil
	}
	r.who.wait()
	ctx, cancel := context.WithTimeout(ctx, Wait)
	defer cancel()
	found, err := d.Image.ResolveImage(ctx, r.plan.Node)
	if errors.Is(err, bmc.ErrImageUnseen) && !r.n.HadRegistryImage() {
		r.Logger.Warn("an image could not be examined and is left to the machine", "node", r.n.UUID, "deploy_interface", r.plan.Node.Interfaces["deploy"], "error", err)
		return nil
	}
	r.m.Resolved = found
	return err
}

// verify compares an image with its checksum if a system would be given up for it. That may take longer than a request.
func (r *run) verify(ctx context.Context) error {
	flow, n := r.plan.Flow(node.FlowDeploy), r.plan.Node
	writes := flow != nil && slices.ContainsFunc(flow.Files, func(f node.File) bool { return f.Key == node.ImageSource })
	atStake := r.n.Deployed() || r.who.Rehearses
	wouldBegin := r.n.Allows(r.m) && r.plan.Refusal() == nil
	if !writes || !atStake || !wouldBegin {
		return nil
	}
	d := r.driver(n.Interfaces["deploy"])
	if d == nil || d.VerifyImage == nil {
		return nil
	}
	r.who.wait()
	ended, err := d.VerifyImage(ctx, n, r.who.Request, Wait)
	r.m.ImagePending = !ended
	return err
}

// check is one question about a use.
type check struct {
	use      node.Use
	deferred bool
	ask      func(context.Context) error
}

// find asks, all at once, whether the plan's files are there and fit their uses. It returns the first failure in the order of the plan.
func (r *run) find(ctx context.Context) *failure {
	var checks []check
	for k := range r.plan.Flows {
		flow := &r.plan.Flows[k]
		hasRamdisk := r.problem(flow, flowplan.ProblemRamdisk) == nil // otherwise the owner names that first
		if port := r.problem(flow, flowplan.ProblemPort); port != nil && hasRamdisk && !flow.Follows {
			return &failure{err: errors.New(port.Reason)}
		}
		if r.judged(flow) {
			checks = append(checks, r.checksOf(flow)...)
		}
	}
	if len(checks) == 0 {
		return nil
	}
	r.who.wait()
	errs := make([]error, len(checks))
	var all sync.WaitGroup
	for k, c := range checks[1:] {
		all.Go(func() { errs[k+1] = c.ask(ctx) })
	}
	errs[0] = checks[0].ask(ctx)
	all.Wait()
	k := slices.IndexFunc(errs, func(err error) bool { return err != nil })
	if k < 0 {
		return nil
	}
	f := &failure{err: errs[k], use: checks[k].use, deferred: checks[k].deferred}
	if f.use == node.UseReturn {
		f.err = fmt.Errorf("the instance runs from memory and could not be booted again: %w", f.err)
	}
	return f
}

// judged reports whether the servers' answers decide about a flow. They do not if it names no usable ramdisk, or must fail anyway.
func (r *run) judged(flow *flowplan.Flow) bool {
	return r.problem(flow, flowplan.ProblemRamdisk, flowplan.ProblemBoot, flowplan.ProblemPort) == nil && (!flow.Follows || r.m.CleaningFailure == "")
}

// problem returns a flow's first problem of some kinds, or nil.
func (r *run) problem(flow *flowplan.Flow, kinds ...flowplan.ProblemKind) *flowplan.Problem {
	for k, p := range r.plan.Problems {
		if p.Flow == flow.Kind && slices.Contains(kinds, p.Kind) {
			return &r.plan.Problems[k]
		}
	}
	return nil
}

// checksOf lists the questions about a flow. For each use, its files come before what its driver has to say about them.
func (r *run) checksOf(flow *flowplan.Flow) (checks []check) {
	n := r.plan.Node
	for _, use := range append(slices.Clone(flow.Uses), node.UseFirmware) {
		if use == node.UseNextStart { // the flow can end without it
			continue
		}
		for _, f := range flow.Files {
			if f.Use == use && f.Reader != node.ByConductor && r.Find != nil { // the driver checks what its cache is to take
				checks = append(checks, check{use, flow.Follows, func(ctx context.Context) error { return r.Find(ctx, f) }})
			}
		}
		if d := r.driver(n.Interfaces[use.Interface()]); d != nil && d.Uses != nil && use != node.UseFirmware {
			checks = append(checks, check{use, flow.Follows, func(ctx context.Context) error { return d.Uses.CheckUse(ctx, n, use) }})
		}
	}
	return checks
}
