// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/tokentext"
	"ferrite/internal/sched/fair"
	"ferrite/internal/text/redact"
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
	if !s.Keystone && !who.IsOperator() {
		meta.Project = who.Project
	}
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

// toldOfProjects returns the owner and the lessee that a message sets. Its Handling lacks them, because later lessees read the timeline.
func toldOfProjects(m node.Msg) (told []any) {
	switch m := m.(type) {
	case node.CreateNode:
		if cmp.Or(m.Node.PlacedOwner, m.Node.Lessee) != "" {
			told = []any{"owner", m.Node.PlacedOwner, "lessee", m.Node.Lessee}
		}
	case node.SetProvision:
		if m.Lessee != "" {
			told = []any{"lessee", m.Lessee}
		}
	case node.UpdateNode:
		if slices.Contains(m.Changed, "owner") {
			told = append(told, "owner", m.Want.PlacedOwner)
		}
		if slices.Contains(m.Changed, "lessee") {
			told = append(told, "lessee", m.Want.Lessee)
		}
	}
	return told
}

// toldOfImage returns what a provision request installs. asked is its node with its changes.
func toldOfImage(asked *node.Node, m node.SetProvision) []any {
	source := cmp.Or(node.Text(asked.InstanceInfo[node.ImageSource]), node.Text(asked.InstanceInfo["boot_iso"]))
	installs := node.VerbEvent(m.Verb) == node.VerbDeploy || m.Verb == node.VerbRebuild
	switch {
	case m.Installer != nil:
		return []any{"installer", loggedURL(cmp.Or(m.Installer.ISO, m.Installer.Kernel))}
	case installs && source != "":
		return []any{"image", loggedURL(source)}
	default:
		return nil
	}
}

// loggedURL has neither the login nor the query, which may be a signature.
func loggedURL(text string) string {
	if _, err := url.Parse(text); err != nil { // nobody can tell where its login ends
		return redact.Mask
	}
	bare, _, _ := strings.Cut(redact.URLs(text), "?")
	return fmt.Sprintf("%.500s", bare)
}
