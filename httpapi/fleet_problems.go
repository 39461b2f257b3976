// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory/health"
	"ferrite/node/inventory/wire"
)

// Problems is the stored health of the nodes; problems.Board implements it and documents the methods.
type Problems interface {
	Report(filter func(*node.Node) bool, match func(health.Problem) bool, limit int) health.Report
	Edit(ctx context.Context, filter func(*node.Node) bool, edit func(health.Record) (health.Record, int)) (nodes, problems int, _ error)
	OpenProblems(n *node.Node) []health.Problem
	Strayed(ctx context.Context, n *node.Node) error
}

var (
	getProblems    = policy.Must("node:problems:get")
	updateProblems = policy.Must("node:problems:update")
)

// problemChoice is the body of a request that changes problems.
type problemChoice struct {
	Selector string    `json:"selector"`
	Cause    string    `json:"cause,omitempty"` // "" = any
	ID       string    `json:"id,omitempty"`    // "" = any
	Until    time.Time `json:"until,omitzero"`  // leaves out what has begun or become worse since the caller read the list
	Note     string    `json:"note,omitempty"`

	Unacknowledged bool `json:"unacknowledged,omitempty"` // leaves out what is acknowledged, which so keeps its note
}

func (c problemChoice) matches(p health.Problem) bool {
	named := (c.Cause == "" || strings.EqualFold(c.Cause, p.Cause())) && (c.ID == "" || c.ID == p.Key())
	seen := c.Until.IsZero() || !p.Changed.After(c.Until)
	spared := c.Unacknowledged && p.Ack != nil
	return named && seen && !spared
}

type problemsChanged struct {
	Nodes    int `json:"nodes"`
	Problems int `json:"problems"`
}

// problemEdit changes the chosen problems of a record for a user.
type problemEdit func(r health.Record, c problemChoice, user string, now time.Time) (health.Record, int)

func problemRoutes() []route {
	choice, changed := openapi.For[problemChoice]("ProblemChoice"), openapi.For[problemsChanged]("ProblemsChanged")
	editing := func(verb, summary string, edit problemEdit) route {
		return route{
			method: post, path: "/x/problems/" + verb, rule: updateProblems, handle: strict(editProblems(edit)), rank: node.RankBulk,
			doc: openapi.Call(summary, http.StatusOK, choice, changed),
		}
	}
	return []route{
		{
			method: get, path: "/x/problems", rule: getProblems, handle: strict(listProblems), rank: node.RankBulk,
			doc: openapi.OK("List the problems of nodes by cause", openapi.For[health.Report]("ProblemReport"), "selector", "limit", "unacknowledged"),
		},
		editing("acknowledge", "Acknowledge problems", func(r health.Record, c problemChoice, user string, now time.Time) (health.Record, int) {
			return r.Acknowledge(c.matches, &health.Ack{By: user, At: now, Note: c.Note})
		}),
		editing("unacknowledge", "Take back the acknowledgement of problems", func(r health.Record, c problemChoice, _ string, _ time.Time) (health.Record, int) {
			return r.Acknowledge(func(p health.Problem) bool { return p.Ack != nil && c.matches(p) }, nil)
		}),
		editing("close", "End problems that cannot end by themselves", func(r health.Record, c problemChoice, _ string, now time.Time) (health.Record, int) {
			return r.Close(c.matches, now)
		}),
	}
}

// listedByDefault is how many problems of each cause an answer lists singly.
const listedByDefault = 100

// listProblems is GET /v1/x/problems. It asks no BMC.
func listProblems(r *request) error {
	if r.s.cfg.Problems == nil {
		return errNoRoute
	}
	limit, text := listedByDefault, "*"
	if given, ok := r.arg("limit"); ok {
		var err error
		if limit, err = strconv.Atoi(given); err != nil || limit < 0 || limit > health.MaxListed {
			return invalid("Invalid limit %.40q: wanted a number from 0 to %d.", given, health.MaxListed)
		}
	}
	given, _ := r.arg("unacknowledged")
	onlyNew, err := wire.ParseBool("unacknowledged", cmp.Or(given, "false"))
	if err != nil {
		return err
	}
	if given, ok := r.arg("selector"); ok {
		text = given
	}
	_, matches, err := r.parseSelector(text)
	if err != nil {
		return err
	}
	report := r.s.cfg.Problems.Report(allowedBy(getProblems, r.who, matches), func(p health.Problem) bool { return !onlyNew || p.Ack == nil }, limit)
	r.leave()
	report.Confirm(lastSeen(&r.s.cfg, node.Meta{RequestID: r.global, Rank: r.rank()}, report.ListedNodes()))
	return r.marshal(http.StatusOK, report)
}

func allowedBy(rule *policy.Rule, who policy.Principal, matches func(*node.Node) bool) func(*node.Node) bool {
	return func(n *node.Node) bool { return ops.Finds(who, n) && rule.Allows(who, targetOf(n)) && matches(n) }
}

// lastSeen asks the owners of nodes when they last saw their problems, which they do not commit (M2). A late answer is left out.
func lastSeen(cfg *Config, meta node.Meta, uuids []string) map[string]map[string]time.Time {
	byOwner := map[string][]string{}
	for _, uuid := range uuids {
		if n, ok := cfg.Store.Node(uuid); ok {
			owner := cfg.Members.OwnerOf(n)
			byOwner[owner] = append(byOwner[owner], uuid)
		}
	}
	var mu sync.Mutex
	all := map[string]map[string]time.Time{}
	ops.AskOwners(cfg.Commands, meta, byOwner, node.GetConfirmed{Seen: true}, func(_ []string, reply node.Confirmed) {
		mu.Lock()
		defer mu.Unlock()
		maps.Copy(all, reply.Seen)
	})
	return all
}

func editProblems(edit problemEdit) func(*request) error {
	return func(r *request) error {
		if r.s.cfg.Problems == nil {
			return errNoRoute
		}
		var choice problemChoice
		if err := param.DecodeKnown("choice of problems", r.ctx.PostBody(), &choice); err != nil {
			return err
		}
		if len(choice.Note) > health.MaxNote {
			return invalid("The note has %d bytes: wanted at most %d.", len(choice.Note), health.MaxNote)
		}
		_, matches, err := r.parseSelector(choice.Selector)
		if err != nil {
			return err
		}
		ctx, cancel := r.waitContext()
		defer cancel()
		choice.Note = prose.Printable(node.MaskURLs(choice.Note))
		user, now := fmt.Sprintf("%.64s", r.user), time.Now().UTC()
		var done problemsChanged
		done.Nodes, done.Problems, err = r.s.cfg.Problems.Edit(ctx, allowedBy(updateProblems, r.who, matches), func(record health.Record) (health.Record, int) {
			return edit(record, choice, user, now)
		})
		if r.tell("selector", choice.Selector, "cause", choice.Cause, "problems", done.Problems); err != nil {
			return err
		}
		return r.marshal(http.StatusOK, done)
	}
}
