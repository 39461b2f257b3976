// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"errors"
	"slices"
	"strings"

	"ferrite/bmc"
	"ferrite/deploy/agent"
	"ferrite/deploy/recognize"
	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
)

const hardwareInfo = "get_hardware_info"

// listing is what a running agent reports about its machine, in the layout of an inventory; nil = it cannot report that.
type listing map[string]any

func (l listing) disks() []any {
	disks, _ := l["disks"].([]any)
	return disks
}

// recognized returns the sighting of a node's agent, unless that runs on another machine (D1). own is for the record, and may be nil.
func (r *runner) recognized(ctx context.Context, a *agent.Agent, c bmc.StepCall) (_ sighting, own *node.AgentSeen, _ error) {
	n := c.Node
	answer, err := list(ctx, a, c)
	if err != nil {
		return sighting{}, nil, gone(err, err)
	}
	seen := r.sight(n, answer)
	if seen.present == nil || r.cfg.Around == nil {
		return seen, nil, nil
	}

	own, err = recognize.Compare(r.cfg.Around(n, seen.stored), r.cfg.Drivers, seen.present)
	if err != nil {
		return sighting{}, nil, bmc.LastingError{Err: err}
	}
	return seen, own, nil
}

// sight decodes an answer of list and the node's inventory, unless an earlier step of the deployment has done so.
func (r *runner) sight(n *node.Node, answer agent.Command) sighting {
	source := sightingSource{flow: n.Intent.ID, answer: answer.ID}
	seen, found := r.sightings.find(n.UUID, source)
	if found {
		return seen
	}

	seen = sighting{source: source, present: listingOf(answer)}
	if recognize.NeedsInventory(n) {
		seen.stored = r.cfg.Inventory(n.UUID)
	}
	if flows[n.ProvisionState] == "deploy" {
		r.sightings.keep(n.UUID, seen)
	}
	return seen
}

// unanswered reports whether an agent has got a question, and its answer has not come.
func unanswered(ctx context.Context, err error) bool {
	e, byAgent := errors.AsType[*agent.Error](err)
	return byAgent && e.Sent && ctx.Err() == nil
}

// list asks an agent for its hardware. That can take longer than a permit lasts, and a new permit starts the step again. So an answer
// that is still in the agent's list of commands is used again, as long as it holds. A zero answer means that the agent has none.
func list(ctx context.Context, a *agent.Agent, c bmc.StepCall) (agent.Command, error) {
	var history []agent.Command
	firstQuestion := c.Step.Interface == "" && c.Step.Step == node.StepPlan && !c.Again // of this boot or flow
	if !firstQuestion {
		history, _ = a.History(ctx) // without them, the agent is asked anew
	}
	answer, holds := currentListing(history)
	var err error
	if !holds {
		answer, err = tell(ctx, a, "poll."+hardwareInfo, nil)
	}
	if err == nil && !answer.Ended() {
		answer, err = a.Wait(ctx, answer.ID)
	}
	if agent.Is(err, agent.Missing) || agent.Is(err, agent.Refused) { // a site's own agent need not have the command
		return agent.Command{}, nil
	}
	return answer, err
}

// currentListing finds a listing that nothing but erasures has followed. Any other step may have changed the disks, and a second
// question for the steps begins another flow, for which fast track may have kept the agent for weeks.
func currentListing(commands []agent.Command) (_ agent.Command, found bool) {
	flows := 0
	for _, c := range slices.Backward(commands) {
		switch {
		case c.Name == hardwareInfo:
			return c, flows <= 1
		case c.Name == "collect_system_logs":
		case strings.HasSuffix(c.Name, "_steps"):
			flows++
		case node.StockSteps[c.Step.Interface+"."+c.Step.Name] != node.ErasesDisks:
			return agent.Command{}, false
		}
	}
	return agent.Command{}, false
}

// lastListing returns the newest listing among an agent's commands.
func lastListing(ctx context.Context, a *agent.Agent) listing {
	history, _ := a.History(ctx) // without them, nothing is recorded
	for _, c := range slices.Backward(history) {
		if c.Name == hardwareInfo {
			return listingOf(c)
		}
	}
	return nil
}

func listingOf(c agent.Command) listing {
	var l map[string]any
	if c.Status != agent.Succeeded || jsonvalue.Decode(c.Result, &l) != nil {
		return nil
	}
	return l
}
