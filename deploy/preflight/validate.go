// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"context"
	"errors"

	"ferrite/node"
	"ferrite/persistence"
)

// Validate is the answer of GET validate: the drivers' own verdicts, with what other servers say about the files of a deployment, an
// inspection and a rescue. What is not known within Wait is a warning. barred is why nothing may be fetched for this caller's deployment,
// or nil. An error is a *node.Error or persistence.ErrDamaged.
func (c *Checker) Validate(ctx context.Context, who Caller, n *node.Node, barred error) (map[string]node.Validity, error) {
	ctx, cancel := context.WithTimeout(ctx, Wait)
	defer cancel()
	who.wait()
	who.Waits = nil
	deploy := c.begin(who, n, node.SetProvision{Verb: node.TargetActive})
	denied := deploy.admit(ctx)
	if denied != nil && denied.unanswered {
		return nil, unavailable(denied.err)
	}
	unresolved := barred
	if barred == nil {
		unresolved = deploy.resolve(ctx)
	}
	verdicts := c.Planner.Validate(deploy.m.Asked(n))
	if unresolved != nil {
		verdicts["deploy"] = node.Validity{Reason: unresolved.Error()}
	}
	if _, checked := deploy.m.Images[node.ImageSource]; checked && verdicts["deploy"].OK && n.AsksForSwift() {
		verdicts["deploy"] = node.Validity{OK: true, Reason: "Warning: image_download_source swift is treated as local: the conductors download the image and serve it."}
	}
	if denied != nil {
		kind := "deploy"
		if denied.use == node.UseAgent {
			kind = "boot"
		}
		verdicts[kind] = node.Validity{Reason: denied.err.Error()}
	}

	asks := map[string]func() *failure{}
	if verdicts["deploy"].OK && verdicts["boot"].OK {
		asks["deploy"] = func() *failure { deploy.replan(); return deploy.find(ctx) }
	}
	for _, kind := range []string{"inspect", "rescue"} { // their verbs have the same names
		if verdicts[kind].OK {
			asks[kind] = func() *failure { return c.begin(who, n, node.SetProvision{Verb: kind}).checkAll(ctx) }
		}
	}
	return verdicts, addAnswers(ctx, verdicts, asks)
}

// checkAll makes the checks of a flow that installs nothing.
func (r *run) checkAll(ctx context.Context) *failure {
	if failed := r.admit(ctx); failed != nil {
		return failed
	}
	r.replan()
	return r.find(ctx)
}

// addAnswers runs the checks of several interfaces at once, and changes the verdicts of those that fail or do not end in time.
func addAnswers(ctx context.Context, verdicts map[string]node.Validity, asks map[string]func() *failure) error {
	type answer struct {
		kind   string
		failed *failure
	}
	answers, passed := make(chan answer, len(asks)), map[string]node.Validity{}
	for kind, ask := range asks {
		passed[kind] = verdicts[kind]
		verdicts[kind] = node.Validity{OK: true, Reason: "Warning: the files of " + flowNames[kind] + " could not be checked within " + Wait.String() + ": try again."}
		go func() { answers <- answer{kind, ask()} }() // the cache's checks have deadlines of their own
	}
	for range asks {
		var a answer
		select {
		case a = <-answers:
		case <-ctx.Done():
			return nil
		}
		if a.failed == nil {
			verdicts[a.kind] = passed[a.kind]
			continue
		}
		switch drive, _ := errors.AsType[node.DriveError](a.failed.err); {
		case a.failed.unavailable() && a.kind == "deploy":
			return unavailable(a.failed.err)
		case errors.Is(a.failed.err, persistence.ErrDamaged):
			return persistence.ErrDamaged
		case !drive.Busy && !a.failed.unavailable() && ctx.Err() == nil:
			verdicts[a.kind] = node.Validity{Reason: a.failed.err.Error()}
		}
	}
	return nil
}

var flowNames = map[string]string{"deploy": "a deployment", "inspect": "an inspection", "rescue": "a rescue"}
