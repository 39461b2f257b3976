// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package consent

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

// Handful is how many running machines a power command may stop without a question, unless a selector finds one in use.
const Handful = 5

// planTimeout bounds the wait for a plan.
const planTimeout = 30 * time.Second

// Help ends the help of commands that ask.
const Help = `

If you type the command, it shows what would be lost and asks first; --yes skips the question. A script is not asked, and gets
the same text as a warning.`

// Order is one request for some nodes.
type Order struct {
	What         string   // as the user knows it, like "provision undeploy"
	Verb, Target string   // as in a job
	Names        []string // of the nodes
	Selected     bool     // a selector has found them, so the user may not know which they are
	Question     string   // for a person, even if the plan needs no consent; "" = none
	Urgent       bool     // one answer is enough, however the nodes change meanwhile
	Plan         func(context.Context) (*client.Plan, error)
}

// Given is the outcome of Obtain.
type Given struct {
	Typed bool // a person has typed the command, without --yes
	Asked bool // a person has answered yes
	InUse *int // machines in use among the nodes; nil = the conductor has made no plan

	asOf string // of the plan that a person has got
}

// Obtain returns an error unless the order may be sent. With yes it warns instead of asking.
// If a person has typed the command, it binds the command's context to the instances that the plan has shown (J7).
func (o Order) Obtain(c *cobra.Command, yes bool) (given Given, _ error) {
	defer func() { c.SetContext(client.AsOf(c.Context(), given.asOf)) }()

	asks := !yes && ui.Typed(c.InOrStdin(), c.ErrOrStderr())
	if !asks {
		plan, err := o.plan(c.Context())
		if err != nil {
			return Given{}, nil // the request itself reports what is wrong
		}
		o.warn(c, plan)
		return Given{InUse: &plan.InUse}, nil
	}
	return o.ask(c)
}

// ask obtains the consent of a person. It plans again after each answer, because the nodes can change while a person reads.
func (o Order) ask(c *cobra.Command) (Given, error) {
	log := c.ErrOrStderr()
	var agreed *client.Plan
	agreedWithoutPlan := false
	for {
		plan, err := o.plan(c.Context())
		switch {
		case o.stopsOrder(err):
			return Given{}, err
		case err != nil && agreed != nil: // the conductor checks that the first plan still holds
			return Given{Typed: true, Asked: true, InUse: &agreed.InUse, asOf: agreed.AsOf}, nil
		case err != nil && agreedWithoutPlan:
			return Given{Typed: true, Asked: true}, nil
		case err != nil && !o.needsConsentWithoutPlan():
			return Given{Typed: true}, nil
		case err != nil:
			if err := o.askWithoutPlan(c, err); err != nil {
				return Given{}, err
			}
			agreedWithoutPlan = true
			continue
		case plan.Refusal != "": // if the cause ended before the request, the job would start without a question
			return Given{}, errors.New(ui.Plain(plan.Refusal))
		case agreed == nil && !o.needsConsent(plan) && o.Question != "":
			o.warn(c, plan)
			if err := cmdutil.Prompt(c, o.Question); err != nil {
				return Given{}, err
			}
			agreed = plan
			continue
		case agreed == nil && !o.needsConsent(plan):
			o.warn(c, plan)
			return Given{Typed: true, InUse: &plan.InUse, asOf: plan.AsOf}, nil
		case agreed != nil && !exceeds(plan, agreed):
			return Given{Typed: true, Asked: true, InUse: &plan.InUse, asOf: agreed.AsOf}, nil
		case agreed != nil:
			fmt.Fprintln(log, "\nThe nodes have changed meanwhile, and more would be lost. Nothing has been sent yet.")
		}
		fmt.Fprint(log, describe(plan, false))
		if err := cmdutil.Prompt(c, question(o.What, len(o.Names), plan)); err != nil {
			return Given{}, err
		}
		if o.Urgent {
			return Given{Typed: true, Asked: true}, nil
		}
		agreed = plan
	}
}

// Show prints the losses of a dry run. It returns the nodes whose obstacles it has listed.
func (o Order) Show(c *cobra.Command) map[string]Obstructed {
	plan, err := o.plan(c.Context())
	switch {
	case err == nil && isHarmful(plan) && plan.Refusal == "":
		fmt.Fprint(c.ErrOrStderr(), describe(plan, true))
	case err == nil:
		o.remark(c, plan)
	case o.declaresHarm() && client.Status(err) != http.StatusBadRequest: // the dry run reports a bad request
		warnOfNoPlan(c, err)
	}
	if err != nil {
		return nil
	}
	fmt.Fprint(c.ErrOrStderr(), describeObstacles(plan))
	return nodesWithObstacles(plan)
}

// MayHarm reports whether the order can need consent. The conductor judges every provision verb and deletion, and even one
// node can have more than a handful of children.
func (o Order) MayHarm() bool {
	return o.Verb == "provision" || o.Verb == "delete" || o.declaresHarm()
}

func (o Order) plan(ctx context.Context) (*client.Plan, error) {
	ctx, cancel := context.WithTimeout(ctx, planTimeout)
	defer cancel()
	return o.Plan(ctx)
}

func (o Order) warn(c *cobra.Command, plan *client.Plan) {
	if o.needsConsent(plan) && isHarmful(plan) {
		fmt.Fprint(c.ErrOrStderr(), "warning: ", describe(plan, false))
	} else {
		o.remark(c, plan)
	}
}

// remark prints what a user should know of a plan whose losses are not shown. Only the starts of a reboot can surprise.
func (o Order) remark(c *cobra.Command, plan *client.Plan) {
	if node.PowerState(o.Target).IsReboot() && plan.Text != nil {
		writeLines(c.ErrOrStderr(), "warning: ", plan.Text.Started)
	}
	fmt.Fprint(c.ErrOrStderr(), notes(plan))
}

func (o Order) needsConsent(plan *client.Plan) bool {
	if plan.Refusal != "" { // the job is about to say why
		return false
	}
	if slices.ContainsFunc(plan.Notices, func(n client.PlanNotice) bool { return n.Asks }) {
		return true
	}
	if o.Verb == "power" {
		mayBeUnknown := o.Selected && slices.ContainsFunc(plan.Groups, stopsUse)
		return plan.Running > Handful || mayBeUnknown
	}
	return isHarmful(plan)
}

func stopsUse(g client.PlanGroup) bool { return g.InUse && g.StopsSystem }

func isHarmful(plan *client.Plan) bool { return slices.ContainsFunc(plan.Groups, harms) }

func harms(g client.PlanGroup) bool { return len(factsOf(g).Losses()) > 0 }

func harmsUse(g client.PlanGroup) bool { return g.InUse && harms(g) }

func question(what string, nodes int, plan *client.Plan) string {
	inUse := ""
	if n := countNodes(plan.Groups, harmsUse); n > 0 {
		inUse = fmt.Sprintf(" (%d in use)", n)
	}
	return fmt.Sprintf("Go on with %s of %s%s?", ui.Plain(what), prose.Count(nodes, "node"), inUse)
}

// exceeds reports whether a plan has a loss that the agreed one has not.
func exceeds(plan, agreed *client.Plan) bool {
	known := lossesByNode(agreed)
	for l := range lossesByNode(plan) {
		if !known[l] {
			return true
		}
	}
	return countNodes(plan.Groups, harms) > countNodes(agreed.Groups, harms) || plan.Lost > agreed.Lost
}

// nodeLoss is one thing that a node loses.
type nodeLoss struct {
	node, loss string
	inUse      bool
}

func lossesByNode(plan *client.Plan) map[nodeLoss]bool {
	all := map[nodeLoss]bool{}
	for _, g := range plan.Groups {
		lost := factsOf(g).Losses()
		for _, d := range g.Disks {
			if d.Fate != client.DiskSpared {
				lost = append(lost, d.Name)
			}
		}
		for _, name := range expand(g.Nodes, g.Count) {
			for _, loss := range lost {
				all[nodeLoss{name, loss, g.InUse}] = true
			}
		}
	}

	for _, n := range plan.Notices {
		if n.Asks {
			for _, name := range expand(n.Nodes, n.Count) {
				all[nodeLoss{node: name, loss: n.Kind}] = true
			}
		}
	}
	return all
}

// expand returns the names in some host ranges, or the ranges themselves if the conductor has cut them.
func expand(ranges string, count int) []string {
	names, err := hostrange.Expand(ranges, count)
	if err != nil {
		return []string{ranges}
	}
	return names
}

func countNodes(groups []client.PlanGroup, counts func(client.PlanGroup) bool) (nodes int) {
	for _, g := range groups {
		if counts(g) {
			nodes += g.Count
		}
	}
	return nodes
}
