// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/tokentext"
	"ferrite/internal/sched/fair"
	"ferrite/node"
)

// Sender identifies a request, or the one that has created a job, in audit lines and messages.
type Sender struct {
	User, UserID        string
	Via                 auth.Identity
	RequestID, GlobalID string // of the answer, and the caller's own
}

// MetaOf returns what the messages of a sender say about it. The address counts for its turns under overload (Q1), because many
// clients share a user or have none.
func (s *Site) MetaOf(from Sender, who policy.Principal, address string) node.Meta {
	meta := node.Meta{By: from.User, Caller: fair.Caller(from.User, from.Via.Token, address), RequestID: from.GlobalID}
	if s.NameRequesters {
		meta.Requester = node.Requester{User: cmp.Or(from.UserID, from.User), Project: cmp.Or(who.Project, who.Home.Project)}
	}
	return meta
}

// Line is the audit line of one change, in terms of the single request that makes such a change.
type Line struct {
	Method, Path string
	Node         string
	Status       int   // of a success
	Err          error // its status replaces Status
	Told         []any
}

// LogChange writes the audit line of a change.
func (s *Site) LogChange(from Sender, remote string, l Line) {
	fields := []any{"method", l.Method, "path", l.Path, "node", l.Node, "status", l.Status, "request_id", from.RequestID, "global_request_id", from.GlobalID}
	s.Log(from, remote, append(fields, l.Told...)...)
}

// Log writes an audit line about what a sender did.
func (s *Site) Log(from Sender, remote string, what ...any) {
	for i, value := range what {
		if text, ok := value.(string); ok {
			what[i] = tokentext.Mask(text)
		}
	}
	line := []any{"user", cmp.Or(from.User, "anonymous")}
	if from.UserID != "" {
		line = append(line, "user_id", from.UserID)
	}
	if from.Via.Token != "" {
		line = append(line, "creator", from.Via.Creator)
	}
	s.Audit.Info("audit", append(append(line, "remote", remote), what...)...)
}
