// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baselinejob

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"ferrite/httpapi/policy"
	"ferrite/internal/text/hostrange"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/baseline"
	"ferrite/node/inventory/hardware"
)

// Source has the baselines, and compares nodes with them.
type Source interface {
	Set() baseline.Set
	Changes(n *node.Node, b *baseline.Compiled) baseline.Changes
	Selection(b *baseline.Compiled) baseline.Selection
}

// Creator is who asks for a job, and what they see.
type Creator struct {
	Source Source // nil = there are no baselines
	Who    policy.Principal
	Find   func(uuid string) (*node.Node, bool)
	Await  func() error // returns once the nodes have been compared with their baselines
}

var mayApply = policy.Must("baseline:apply")

// Prepare returns the body and the targets of a new job, and marks its spec. It leaves out the targets that the job would not change.
// It returns those of any other job as they are.
func (c Creator) Prepare(spec *inventory.JobSpec, body string, targets []inventory.JobTarget) (string, []inventory.JobTarget, error) {
	job := baseline.JobIn(*spec, body)
	switch {
	case job == nil:
		return body, targets, nil
	case c.Source == nil || !mayApply.AllowsAll(c.Who):
		return "", nil, refuse(node.Forbidden, "Applying a baseline needs the role member in the system scope (rule baseline:apply).")
	}
	b, concerns, err := c.content(job)
	if err == nil {
		err = c.Await()
	}
	if err != nil {
		return "", nil, err
	}
	if missing := c.Source.Selection(b).Missing; len(missing) > 0 {
		return "", nil, refuse(node.Conflict, "No job was started: the baseline %s excludes %q, but there is no such node. Correct its selector, so that it spares the machine that was meant.", job.Name, missing[0])
	}
	find := func(uuid string) *node.Node { n, _ := c.Find(uuid); return n }
	var changed []inventory.JobTarget
	for _, t := range targets {
		if n := find(t.UUID); n == nil {
			changed = append(changed, t) // the job's admission names it
		} else if concerns(n) {
			changes := c.Source.Changes(n, b).Within(t)
			if t.Changes = changes.Mask(); !changes.None() {
				changed = append(changed, t)
			}
		}
	}
	if len(changed) == 0 {
		return "", nil, refuse(node.Conflict, `No job was started: the baseline %s has nothing to change on these nodes. See "ferrite baseline diff %[1]s".`, job.Name)
	}
	changed, trial := baseline.Order(changed, find)
	spec.SetBaseline(job.Name, trial)
	job.Content = b.Baseline
	pinned, err := json.Marshal(job)
	return string(pinned), changed, err
}

// content returns the baseline of a job, and which nodes it is for. A retry needs the baseline of the first job, because a new one may
// have withdrawn its images.
func (c Creator) content(job *baseline.Job) (_ *baseline.Compiled, concerns func(*node.Node) bool, _ error) {
	if job.Content != nil {
		job.Digest = job.Content.Digest()
	}
	all := c.Source.Set()
	b, err := all.Get(job.Name)
	if err == nil && job.Digest != "" && job.Digest != b.Digest {
		err = refuse(node.Conflict, "No job was started: the baseline %s has been replaced meanwhile. Check it, and apply it again.", job.Name)
	}
	return b, func(n *node.Node) bool { selecting := all.Of(n); return len(selecting) == 1 && selecting[0] == b }, err
}

// Remarks says for a plan with which machines a prepared job begins.
func Remarks(targets []inventory.JobTarget) []string {
	var names []string
	for _, t := range targets {
		if t.First {
			names = append(names, cmp.Or(t.Name, t.UUID))
		}
	}
	if len(names) == 0 || len(names) == len(targets) {
		return nil
	}
	return []string{"The job begins with " + hostrange.Shorten(hostrange.Fold(names), 300) + ", and starts no other node unless that succeeds."}
}

// Job is a prepared job.
type Job struct {
	source  Source
	content *baseline.Compiled
	options hardware.Update // without a component
}

// Open reads the body of a job; nil = it applies no baseline.
func Open(source Source, spec inventory.JobSpec, body string) *Job {
	job := baseline.JobIn(spec, body)
	if job == nil || job.Content == nil {
		return nil
	}
	return &Job{source, compiled(source, job.Content), hardware.Update{"disable_ramdisk": job.DisableRamdisk, "allow_mixed_models": job.MixedModels}}
}

// compiled uses the stored baseline while it equals the job's, because each request of the job would otherwise expand its selector.
func compiled(source Source, content *baseline.Baseline) *baseline.Compiled {
	if source != nil {
		if stored := source.Set().Find(content.Name); stored != nil && stored.Digest == content.Digest() {
			return stored
		}
	}
	return baseline.Compile(content)
}

// Installed reports whether a node is equal to the job's baseline.
func (j *Job) Installed(n *node.Node) bool { return j.source.Changes(n, j.content).Equal }

// Request returns the body of the provision request for one node. The caller must commit it on this version of the node.
func (j *Job) Request(drivers node.Drivers, n *node.Node, target inventory.JobTarget) ([]byte, error) {
	if !j.content.Selects(n) {
		return nil, refuse(node.PreconditionFailed, "Left out: the node no longer matches the baseline's selector %.200q.", j.content.Selector)
	}
	changes := j.source.Changes(n, j.content).Within(target)
	if changes.None() {
		return nil, refuse(node.Conflict, "Left out: what the job was to change is no longer known to differ. Apply the baseline again for the other nodes.")
	}
	for _, image := range j.content.Images([]inventory.JobTarget{{Changes: changes.Mask()}}) { // the machine may have got another adapter since
		if _, err := j.checkAdapters(image, []inventory.JobTarget{target}, func(string) *node.Node { return n }); err != nil {
			return nil, err
		}
	}
	return j.options.RequestSteps(drivers, n, target, changes.Steps())
}

// Admit is that of a single update.
func (j *Job) Admit(drivers node.Drivers, targets []inventory.JobTarget, confirmed bool, find func(uuid string) *node.Node) error {
	return j.options.Admit(drivers, targets, confirmed, find)
}

// CheckModels judges each image on the targets that get it, and returns the first warning. The baseline's other nodes count too: if
// all machines of the right model are equal, the only one that differs may be of another.
func (j *Job) CheckModels(targets []inventory.JobTarget, find func(uuid string) *node.Node) (warning string, _ error) {
	models := j.source.Selection(j.content).Models
	for _, image := range j.content.Images(targets) {
		found, err := hardware.Update(node.With(j.options, "component", any(image.Component))).CheckModels(withOthers(image.Targets, models), find)
		if err != nil {
			return "", err
		}
		ofAdapters, err := j.checkAdapters(image, withOthers(image.Targets, models), find)
		if err != nil {
			return "", err
		}
		warning = cmp.Or(warning, found, ofAdapters)
	}
	return warning, nil
}

func (j *Job) checkAdapters(image baseline.Image, targets []inventory.JobTarget, find func(uuid string) *node.Node) (warning string, _ error) {
	machines := func(yield func(baseline.Changes) bool) {
		for _, t := range targets {
			if n := find(t.UUID); n != nil && !yield(j.source.Changes(n, j.content)) {
				return
			}
		}
	}
	return image.CheckAdapters(machines, j.options["allow_mixed_models"] == true)
}

func withOthers(targets, others []inventory.JobTarget) []inventory.JobTarget {
	listed := map[string]bool{}
	for _, t := range targets {
		listed[t.UUID] = true
	}
	return slices.Concat(targets, slices.DeleteFunc(slices.Clone(others), func(t inventory.JobTarget) bool { return listed[t.UUID] }))
}

func refuse(kind node.Kind, format string, args ...any) error {
	return &node.Error{Op: "baseline", Kind: kind, Text: fmt.Sprintf(format, args...)}
}
