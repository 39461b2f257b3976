// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"cmp"
	"math"
	"strings"

	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/pace"
	"ferrite/node/inventory/wire"
)

// Bounds of a job.
const (
	maxNodes      = 100_000
	maxBody       = 256 << 10 // bytes; it is sealed into one log entry
	maxFieldTerms = 8 << 10   // bytes; each step of a job rewrites them
	shownSelector = 500       // bytes
)

// Options are the keys that a new job and a retry have in common.
var Options = []string{"uuid", "concurrency", "wave_size", "interval", "wave_check", "max_failures", "timeout", "wait", "dry_run", "confirm_active", "expect_in_use"}

// parseOptions overwrites the options that are given.
func parseOptions(spec *inventory.JobSpec, in map[string]any) error {
	err := cmp.Or(
		param.Int(in, "concurrency", 1, pace.Most, &spec.Concurrency),
		param.Int(in, "wave_size", 0, maxNodes, &spec.WaveSize),
		param.Int(in, "max_failures", 0, maxNodes, &spec.MaxFailures),
		param.Seconds(in, "interval", &spec.Interval),
		parseWaveCheck(spec, in),
		param.Seconds(in, "timeout", &spec.Timeout),
		param.Bool(in, "wait", &spec.Wait),
		param.Bool(in, "dry_run", &spec.DryRun),
	)
	if err == nil && spec.Interval > 0 && spec.WaveSize == 0 {
		return invalid("The interval is the pause between waves: wanted a wave_size with it.")
	}
	return err
}

// NoWaveCheck is the wave_check with which a retry drops that of its first job.
const NoWaveCheck = "none"

func parseWaveCheck(spec *inventory.JobSpec, in map[string]any) error {
	switch v := in["wave_check"]; v {
	case nil:
	case NoWaveCheck:
		spec.WaveCheck = ""
	case string(inventory.CheckBefore), string(inventory.CheckAfter):
		spec.WaveCheck = inventory.WaveCheck(node.Text(v))
	default:
		return invalid(`Invalid wave_check: wanted "before", "after" or "none", found %s`, wire.Shown(v))
	}
	return nil
}

// countInUse applies expect_in_use to the targets of a new job (J7). A retry without it keeps the machines that the first job counted.
func countInUse(spec *inventory.JobSpec, in map[string]any, targets []inventory.JobTarget, machines inventory.Machines) error {
	expected := -1
	if err := param.Int(in, "expect_in_use", 0, math.MaxInt32, &expected); err != nil || expected < 0 {
		return err
	}
	return spec.CountInUse(expected, targets, machines)
}

// selectTargets returns the nodes that a selector names in the order written, then its other matches in order of creation.
// Without field terms, a name that no node has becomes a target too, so that the job reports it. It records the selector in w.spec.
func (w *work) selectTargets(args map[string]any) ([]inventory.JobTarget, error) {
	text, err := param.String(args, "selector")
	if err != nil {
		return nil, err
	}
	s, matches, err := w.c.Select(text)
	if err != nil {
		return nil, err
	}
	if len(text) > shownSelector {
		text = strings.ToValidUTF8(text[:shownSelector], "") + "..."
	}
	if w.spec.SetSelector(text, s.FieldTerms()); len(w.spec.FieldTerms()) > maxFieldTerms {
		return nil, invalid("The field terms of the selector have %d bytes: wanted at most %d.", len(w.spec.FieldTerms()), maxFieldTerms)
	}
	for _, name := range s.Excluded() {
		if w.c.Lookup(w.c.Who, name) == nil {
			return nil, invalid("The selector excludes %q, but there is no such node: correct the name or remove it.", name)
		}
	}
	names, complete := s.Names()
	targets, seen := make([]inventory.JobTarget, 0, len(names)), make(map[string]bool, len(names))
	add := func(n *node.Node) bool {
		if !seen[n.UUID] && matches(n) {
			seen[n.UUID] = true
			targets = append(targets, inventory.JobTarget{UUID: n.UUID, Name: n.Name})
		}
		return len(targets) <= maxNodes
	}
	reportMissing := len(s.Fields()) == 0
	for _, name := range names {
		if n := w.c.Lookup(w.c.Who, name); n != nil {
			add(n)
		} else if reportMissing {
			targets = append(targets, inventory.JobTarget{Name: name})
		}
	}
	if !complete {
		w.c.Store.Nodes(nil, func(n *node.Node) bool { return !ops.Finds(w.c.Who, n) || add(n) })
	}
	switch {
	case len(seen) == 0:
		return nil, errcode.Mark(errcode.NoMatch, invalid("The selector %.80q matches no node.", text))
	case len(targets) > maxNodes:
		return nil, invalid("The selector matches more than %d nodes: split the job.", maxNodes)
	}
	return targets, nil
}

// reviewSelector warns of exclusions that may be mistyped, and of versions that cannot be compared.
func reviewSelector(c ops.Caller, text string) []string {
	s, _, err := ops.SelectorFor(c.FieldsFor(c.Who), text)
	if err != nil || !s.Excludes() && !s.ComparesFirmware() {
		return nil
	}
	review := s.NewReview()
	c.EachReadable(c.Who, s, review.Add)
	return review.Warnings()
}
