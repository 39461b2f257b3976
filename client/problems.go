// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"
)

// ProblemReport is the problems of some nodes by cause, the newest first.
type ProblemReport struct {
	Enabled bool           `json:"enabled"` // false = the settings have switched the checks off
	Nodes   map[string]int `json:"nodes"`   // by their health: ok, warning, critical and unknown
	Unknown UnknownHealth  `json:"unknown"`
	Causes  []ProblemCause `json:"causes"`
	Unread  []UnreadSource `json:"unread"` // the most frequent first
}

// UnreadSource is the nodes of which one source of health cannot be read.
type UnreadSource struct {
	Source  string `json:"source"`  // like "event log"
	Covered bool   `json:"covered"` // by another source, so that these nodes can be ok
	Nodes   int    `json:"nodes"`
	Hosts   string `json:"hosts"`   // their names as ranges
	Example string `json:"example"` // the name of one of them
	Reason  string `json:"reason"`  // of that one; it may quote the BMC
}

// UnknownHealth counts the nodes of unknown health by the reason for that.
type UnknownHealth struct {
	LeftAlone  int `json:"left_alone"`  // in state enroll, in maintenance, failing the power sync, or with background readings off
	NotChecked int `json:"not_checked"` // yet, or their drivers show no health
	Unreadable int `json:"unreadable"`  // their BMCs answer, but show the state of no part or have a source that cannot be read
}

// ProblemCause is the problems that have one cause.
type ProblemCause struct {
	Cause        string    `json:"cause"`    // like "Power supply 2: input lost"
	Severity     string    `json:"severity"` // the worst: warning or critical
	Nodes        int       `json:"nodes"`
	Hosts        string    `json:"hosts"` // their names as ranges
	Count        int       `json:"count"` // of the problems: a node may have several
	Acknowledged int       `json:"acknowledged"`
	FirstSeen    time.Time `json:"first_seen"`
	Newest       time.Time `json:"newest"` // when the latest problem began or became worse
	LastSeen     time.Time `json:"last_seen"`
	Problems     []Problem `json:"problems"` // the newest first, up to the query's limit
}

// Problem is a fault of one part of a machine. An empty text is unknown.
type Problem struct {
	Node         string           `json:"node"` // UUID
	Name         string           `json:"name"`
	ID           string           `json:"id"` // within the node
	Cause        string           `json:"cause"`
	Part         string           `json:"part"`
	Condition    string           `json:"condition"`
	Severity     string           `json:"severity"`
	Place        string           `json:"place"`
	Serial       string           `json:"serial"`
	Text         string           `json:"text"` // the BMC's own
	Source       string           `json:"source"`
	FirstSeen    time.Time        `json:"first_seen"`
	LastSeen     time.Time        `json:"last_seen"`
	Times        int              `json:"times"`        // how often it has begun or become worse
	Acknowledged *Acknowledgement `json:"acknowledged"` // nil = nobody has
}

// Acknowledgement says that an operator knows of a problem.
type Acknowledgement struct {
	By   string    `json:"by"`
	At   time.Time `json:"at"`
	Note string    `json:"note"`
}

// ProblemQuery narrows a ProblemReport.
type ProblemQuery struct {
	Selector       string // "" = all nodes
	Limit          int    // of the problems that each cause lists singly, up to MaxProblems; 0 = none
	Unacknowledged bool   // leave out the acknowledged ones
}

// MaxProblems is the most problems that one report lists singly.
const MaxProblems = 100_000

// Problems lists what is broken (GET /v1/x/problems, Ferrite only). It asks no BMC.
func (c *Client) Problems(ctx context.Context, q ProblemQuery) (out ProblemReport, _ error) {
	query := url.Values{"selector": {cmp.Or(q.Selector, "*")}, "limit": {strconv.Itoa(q.Limit)}, "unacknowledged": {strconv.FormatBool(q.Unacknowledged)}}
	err := c.call(ctx, http.MethodGet, "/v1/x/problems?"+query.Encode(), nil, &out)
	return out, err
}

// ProblemChoice picks open problems.
type ProblemChoice struct {
	Selector string    `json:"selector"`
	Cause    string    `json:"cause,omitempty"` // the whole of one; "" = any
	ID       string    `json:"id,omitempty"`    // "" = any
	Until    time.Time `json:"until,omitzero"`  // ProblemCause.Newest, which leaves out what has begun or become worse since
	Note     string    `json:"note,omitempty"`  // of an acknowledgement

	Unacknowledged bool `json:"unacknowledged,omitempty"` // leaves out those that somebody has acknowledged
}

// ChangeProblems applies the verb acknowledge, unacknowledge or close to problems, and returns their number.
func (c *Client) ChangeProblems(ctx context.Context, verb string, choice ProblemChoice) (int, error) {
	var out struct{ Problems int }
	err := c.call(ctx, http.MethodPost, "/v1/x/problems/"+url.PathEscape(verb), choice, &out)
	return out.Problems, err
}
