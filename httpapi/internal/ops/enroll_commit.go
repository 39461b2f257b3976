// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/ops/quota"
	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
	"ferrite/node/enroll/intake"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// commit makes some writes, after all of them have passed the policy and the checks of their values.
func (e enroller) commit(ctx context.Context, writes []intake.Write) error {
	n := e.find()
	for _, w := range writes {
		var err error
		n, err = e.admit(ctx, n, w)
		if err != nil {
			e.audit(w, err)
			return err
		}
	}

	writes, err := e.createMachine(ctx, writes)
	if err != nil || e.q.DryRun {
		return err
	}

	for _, w := range writes {
		err := e.persist(ctx, w)
		e.audit(w, err)
		if err != nil {
			return err
		}
		if err := e.refresh(); err != nil {
			return err
		}
	}
	return nil
}

// admit checks a write, and returns the node that the next one is for. n is nil before its creation.
func (e enroller) admit(ctx context.Context, n *node.Node, w intake.Write) (_ *node.Node, err error) {
	create, creates := w.(intake.Create)
	if creates {
		n, err = e.newNode(create)
	} else if n == nil {
		err = e.gone()
	}
	if err != nil {
		return nil, err
	}

	for _, q := range w.Requests(n.UUID) {
		if err := e.admitRequest(n, q); err != nil {
			return nil, err
		}
	}

	switch w := w.(type) {
	case intake.Create:
		if e.q.DryRun {
			e.Meta.DryRun = true
			_, err = e.Send(ctx, n.UUID, node.CreateNode{Node: n})
		}
	case intake.SetTraits:
		_, err = checkedTraits(w)
	case intake.Add:
		err = withBody(w, e.q.Into.Check)
	}
	return n, err
}

func (e enroller) admitRequest(n *node.Node, q intake.Request) error {
	if !e.Calls.Allow(q.Method, q.Path) {
		return refuse(node.Forbidden, "%s", auth.NoRuleFor(q.Method, q.Path))
	}
	if err := e.Require(e.q.Into.Rule(q), TargetOf(n)); err != nil {
		return err
	}

	changes, _ := q.Body.(intake.Patch)
	_, err := e.changesOf(n, changes)
	return err
}

func (e enroller) gone() error { return refuse(node.NotFound, "Node %s could not be found.", e.q.UUID) }

// newNode returns the node to create, with all that its source knows.
func (e enroller) newNode(w intake.Create) (*node.Node, error) {
	fields, err := asReceived(w.Fields)
	if err != nil {
		return nil, err
	}
	n, err := wire.NewNode(fields, wire.MaxMinor)
	if err != nil {
		return nil, err
	}
	n.Traits, err = checkedTraits(w.Traits)
	if err != nil {
		return nil, err
	}
	if w.Maintenance != "" {
		n.Maintenance = true
		n.MaintenanceReason = w.Maintenance
	}

	if err := e.AdmitNode(n); err != nil {
		return nil, err
	}
	return n, e.Resolve(n)
}

// changesOf returns the message for a patch that the caller may make; nil = the patch is empty.
func (e enroller) changesOf(n *node.Node, p intake.Patch) (m *node.UpdateNode, _ error) {
	if len(p) == 0 {
		return m, nil
	}
	ops, err := operationsOf(p)
	if err != nil {
		return nil, err
	}
	if err := e.AuthorizePatch(n, ops); err != nil {
		return nil, err
	}

	update, err := wire.PatchNode(n, ops, wire.MaxMinor)
	if err != nil {
		return nil, err
	}
	return &update, cmp.Or(e.GuardBMCAddress(n.DriverInfo, update.Want.DriverInfo), e.GuardNodeURLs(n, update.Want))
}

// writeTries bounds the attempts of a write whose node changes between reading and committing.
const writeTries = 5

func (e enroller) persist(ctx context.Context, w intake.Write) error {
	for try := 1; ; try++ {
		if err := ctx.Err(); err != nil {
			return err
		}
		err := e.write(ctx, w)
		if kindOf(err) != node.Stale || try == writeTries {
			return err
		}
		if err := e.refresh(); err != nil {
			return err
		}
	}
}

func (e enroller) write(ctx context.Context, w intake.Write) error {
	if create, creates := w.(intake.Create); creates {
		return e.create(ctx, create)
	}
	n := e.find()
	if n == nil {
		return e.gone()
	}

	switch w := w.(type) {
	case intake.Patch:
		ops, err := operationsOf(w)
		if err != nil {
			return err
		}
		_, err = e.update(ctx, n, Patch{Ops: ops, enrolls: true})
		return err
	case intake.SetTraits:
		return e.Command(ctx, n, node.SetTraits{Traits: slices.Compact(slices.Sorted(slices.Values(w)))})
	case intake.SetMaintenance:
		return e.Command(ctx, n, node.SetMaintenance{On: true, Reason: w.Reason, Suspect: w.Suspect})
	case intake.Provision:
		changes, err := e.changesOf(n, w.Changes)
		if err != nil {
			return err
		}
		return e.Provision(ctx, n, node.SetProvision{Verb: w.Verb, Changes: changes, Uncleaned: w.Uncleaned, Project: e.Who.Project})
	case intake.Add:
		return withBody(w, e.q.Into.Add)
	case intake.Remove:
		return e.q.Into.Remove(w.From, w.UUID)
	case intake.RecordVIFs:
		return e.recordVIFs(ctx, n, w)
	}
	return refuse(node.Internal, "Enrolling cannot make a write of type %T.", w)
}

func (e enroller) create(ctx context.Context, w intake.Create) error {
	n, err := e.newNode(w)
	if err != nil {
		return err
	}

	release, err := e.Reserve(n, func() int { return quota.Growth(nil, n) })
	if err != nil {
		return err
	}
	defer release()

	_, err = e.Do(ctx, e.q.UUID, node.CreateNode{Node: n})
	return err
}

func (e enroller) recordVIFs(ctx context.Context, n *node.Node, vifs map[string]string) error {
	updates, err := inventory.RecordVIFs(e.around(n), vifs)
	if err != nil {
		return err
	}
	for _, m := range updates {
		if _, err := e.Do(ctx, e.q.UUID, m); err != nil {
			return err
		}
	}
	return nil
}

// audit writes a line for each request that a write stands for.
func (e enroller) audit(w intake.Write, err error) {
	told := e.q.Into.TakeTold()
	if e.q.DryRun {
		return
	}
	for _, q := range w.Requests(e.q.UUID) {
		e.q.Into.Audit(Line{Method: q.Method, Path: q.Path, Node: e.q.UUID, Status: successOf(q), Err: err, Told: told})
	}
}

// successOf returns the status with which a request's route accepts it.
func successOf(q intake.Request) int {
	switch {
	case q.Method == http.MethodPost:
		return http.StatusCreated
	case q.Method == http.MethodPatch:
		return http.StatusOK
	case q.Method == http.MethodDelete, strings.HasSuffix(q.Path, "/traits"), strings.HasSuffix(q.Path, "/vifs"):
		return http.StatusNoContent
	default:
		return http.StatusAccepted
	}
}

func withBody(w intake.Add, use func(intake.Collection, map[string]any) error) error {
	body, err := asReceived(w.Body)
	if err != nil {
		return err
	}
	return use(w.To, body)
}

// asReceived gives the values of an object the types that they have in a request.
func asReceived(object map[string]any) (map[string]any, error) {
	encoded, err := jsonvalue.Append(nil, object)
	if err != nil {
		return nil, err
	}
	return wire.DecodeObject(encoded)
}

func operationsOf(p intake.Patch) ([]wire.Op, error) {
	encoded, err := json.Marshal(p)
	if err != nil {
		return nil, err
	}
	return wire.Nodes.ParsePatch(encoded, wire.MaxMinor)
}

func checkedTraits(names []string) ([]string, error) {
	traits := slices.Compact(slices.Sorted(slices.Values(names)))
	if len(traits) > node.MaxTraits {
		return nil, invalid("A node may have at most %d traits, found %d.", node.MaxTraits, len(traits))
	}
	for _, trait := range traits {
		if err := wire.CheckTrait(trait); err != nil {
			return nil, err
		}
	}
	return traits, nil
}
