// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

// failedNode is the error of a node, with its record from after the failure and the conductor's advice.
type failedNode struct {
	err     error
	record  *client.Node // nil = it was not read
	missing bool         // there is no such node
	next    client.Advice
}

// isRecorded reports whether the node's record explains the failure. A request that was refused or never sent leaves no trace there.
func (f failedNode) isRecorded() bool {
	accepted := client.Status(f.err) == 0 && !errors.As(f.err, new(notSentError))
	return accepted && f.record != nil && f.record.LastError != ""
}

// failedNodes has the nodes by the names that the user gave.
type failedNodes map[string]failedNode

// names returns some of the nodes, sorted.
func (all failedNodes) names(wanted func(failedNode) bool) (names []string) {
	for name, f := range all {
		if wanted(f) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// examine reads the nodes that have failed, except where the conductor was unreachable or unable to act.
func (m *Runner) examine(ctx context.Context, errs map[string]error) failedNodes {
	all := failedNodes{}
	for name, err := range errs {
		all[name] = failedNode{err: err}
	}
	names := all.names(func(f failedNode) bool {
		return cmdutil.IsRefusal(f.err) || client.Status(f.err) == 0 && !errors.As(f.err, new(*url.Error))
	})
	if len(names) == 0 || m.API == nil {
		return all
	}
	api, err := m.API.Client()
	if err != nil {
		return all
	}
	defer api.Close()
	ctx, cancel := context.WithTimeout(ctx, cmdutil.LookTimeout)
	defer cancel()
	for name, n := range currentNodes(ctx, api, names) {
		all[name] = failedNode{err: errs[name], record: n, missing: n == nil && client.Status(errs[name]) == http.StatusNotFound}
	}
	m.advise(ctx, api, all)
	return all
}

// reword returns the outcomes for people: nodes have their names instead of UUIDs, and a refusal has no HTTP status.
func (all failedNodes) reword(ends map[string][]string) map[string][]string {
	reworded := make(map[string][]string, len(ends))
	for end, names := range ends {
		first := all[names[0]]
		if shared := all.sharedReason(names); len(names) > 1 && shared != "" {
			end = failure + shared
		}
		if cmdutil.IsRefusal(first.err) || client.Status(first.err) == http.StatusServiceUnavailable { // a limit refuses with 503
			end = strings.TrimSuffix(end, fmt.Sprintf(" (%d)", client.Status(first.err)))
		}
		if len(names) == 1 && first.record != nil {
			end = cmdutil.WithName(end, first.record, ui.Plain(names[0]))
		}
		reworded[end] = append(reworded[end], names...)
	}
	return reworded
}

// currentNodes reads the named nodes: a few one by one, and many from one list of the fleet. A node that does not exist is nil, and one
// that could not be read is left out.
func currentNodes(ctx context.Context, api *client.Client, names []string) map[string]*client.Node {
	found := map[string]*client.Node{}
	if len(names) <= ManyNodes {
		for _, name := range names {
			if n, err := api.GetNode(ctx, name); err == nil {
				found[name] = n
			} else if cmdutil.IsMissing(err) {
				found[name] = nil
			}
		}
		return found
	}
	wanted := make(map[string]string, len(names))
	for _, name := range names {
		wanted[name], found[name] = name, nil
	}
	for n, err := range api.Nodes(ctx, client.Query{Fields: []string{"uuid", "name", "last_error"}}) {
		if err != nil {
			return nil
		}
		if name := cmp.Or(wanted[n.Name], wanted[n.UUID]); name != "" {
			found[name] = n
		}
	}
	return found
}
