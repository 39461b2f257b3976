// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/fact"
	"ferrite/persistence/state"
)

// Holdup is a conductor that keeps the cluster version from rising.
type Holdup struct {
	Name  string
	Cause HoldupCause
}

// HoldupCause says why it does.
type HoldupCause int

// The causes of a holdup.
const (
	RunsOlder HoldupCause = iota
	KeepsFormats
	IsSilent
)

var holdupTexts = map[HoldupCause]string{
	RunsOlder:    "runs an older version (upgrade it)",
	KeepsFormats: "has keep_old_formats set (restart it without that)",
	IsSilent:     "does not answer (start it, or evict it)",
}

func (h Holdup) String() string { return h.Name + " " + holdupTexts[h.Cause] }

func heldUp(holdups []Holdup) error {
	texts := make([]string, len(holdups))
	for i, h := range holdups {
		texts[i] = h.String()
	}
	return &refusal{text: strings.Join(texts, ", "), err: persistence.ErrVersionTooLow}
}

// concerned returns the sorted names of the conductors that must know a new version: the members of the log, those that gossip shows, and
// the founders that have not been admitted yet.
func (vs *Versions) concerned() []string {
	s := vs.s
	names := namesIn(s.raft.GetConfiguration().Configuration().Servers)
	if s.port != nil {
		for _, name := range s.cfg.Net.Live() {
			names[name] = true
		}
		for _, name := range s.cfg.Net.Founders {
			if _, excused := vs.excused.Load(name); !excused {
				names[name] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// excuseFounder stops expecting a founder, and reports whether it was expected.
func (vs *Versions) excuseFounder(name string) bool {
	if !slices.Contains(vs.s.cfg.Net.Founders, name) {
		return false
	}
	_, already := vs.excused.LoadOrStore(name, nil)
	return !already
}

// Consent is a part of a conductor's record in the log, which every release writes anew at each start. It lets the version rise while
// that conductor is down.
type Consent struct {
	Protocol clusterversion.Version `json:",omitempty"` // the newest version that it knows; 0 = it does not consent
}

// ConsentOf returns what a conductor with these settings records.
func ConsentOf(b state.Bounds) Consent {
	if b.KeepOldFormats {
		return Consent{}
	}
	return Consent{clusterversion.Newest}
}

// consented reports whether a conductor's last run allowed a version. An older release shakes hands before it rewrites the record.
func (vs *Versions) consented(name string, to clusterversion.Version) bool {
	if known, met := vs.shookAs.Load(name); met && known.(clusterversion.Version) < to {
		return false
	}
	record, _ := vs.s.Get(fact.Conductors.KeyOf(name))
	c, err := fact.Decode[Consent](record)
	return err == nil && c.Protocol >= to
}

// holdups asks conductors whether they know a version.
func (vs *Versions) holdups(ctx context.Context, names []string, to clusterversion.Version) []Holdup {
	answers, _ := vs.s.Members.statuses(ctx, names)
	return vs.holdupsAmong(names, answers, to)
}

func (vs *Versions) holdupsAmong(names []string, answers map[string]MemberStatus, to clusterversion.Version) (all []Holdup) {
	for _, name := range names {
		st, answered := answers[name]
		switch {
		case vs.s.cfg.Net.outdated(name):
			all = append(all, Holdup{name, RunsOlder})
		case !answered && vs.consented(name, to):
		case !answered:
			all = append(all, Holdup{name, IsSilent})
		case st.Protocol < to:
			all = append(all, Holdup{name, RunsOlder})
		case st.KeepsFormats:
			all = append(all, Holdup{name, KeepsFormats})
		}
	}
	return all
}

// VersionStatus says how far a cluster has come with an upgrade.
type VersionStatus struct {
	Version clusterversion.Version
	Holdups []Holdup  // of the newest version
	RisesAt time.Time // zero = the version is the newest or held up, or the leader has yet to begin the countdown

	Inline int // records whose large parts have yet to be moved; only the leader knows all of them
}

// Status judges by the result of Members.List and by gossip.
func (vs *Versions) Status(members []Member) VersionStatus {
	status := VersionStatus{Version: vs.s.ClusterVersion()}
	answers := map[string]MemberStatus{}
	for _, m := range members {
		if m.Status != nil {
			answers[m.Name] = *m.Status
			status.Inline = max(status.Inline, m.Status.Inline)
		}
	}
	if status.Version >= clusterversion.Newest {
		return status
	}
	names := vs.concerned()
	status.Holdups = vs.holdupsAmong(names, answers, clusterversion.Newest)
	if len(status.Holdups) == 0 && vs.allConsented(names) {
		status.RisesAt, _ = vs.countdown()
	}
	return status
}
