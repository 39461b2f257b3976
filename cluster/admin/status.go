// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"ferrite/cluster"
	"ferrite/cluster/internal/doubt"
	"ferrite/cluster/routing"
	"ferrite/httpapi"
	"ferrite/internal/text/prose"
	"ferrite/persistence"
	"ferrite/persistence/raftstore"
)

// States of a member that the gossip does not report.
const (
	stateGone   = "gone"
	stateEnding = "ending"
)

// Gossip returns gossip's current View; the one that places nodes may be frozen (S7).
func (c Conductor) Gossip() *cluster.View {
	if c.Membership == nil {
		return c.Placement.View()
	}
	return c.Membership.View()
}

// Status asks every member for its status.
func (c Conductor) Status(ctx context.Context) httpapi.ClusterStatus {
	v := c.Gossip()
	var owners httpapi.Owners
	var unserved map[string]int
	if c.Store != nil {
		owners, unserved = c.owners()
	}
	placed := map[string]int{}
	for _, row := range owners.Conductors {
		placed[row.Conductor] = row.Placed
	}
	by := map[string]*httpapi.ClusterMember{}
	for _, m := range v.Members {
		by[m.Name] = &httpapi.ClusterMember{
			Name: m.Name, State: routing.StateOf(m), Role: "joining", API: m.API, Gossip: m.Gossip, Group: m.Group, Version: m.Version,
			Incarnation: strconv.FormatUint(m.Incarnation, 16), DrainedItself: m.Aside,
		}
	}
	if c.Membership == nil {
		by[c.Name].API, by[c.Name].Version = c.API, c.Version
	}
	s := httpapi.ClusterStatus{Conductor: c.Name, Nodes: owners.Nodes, Here: c.here(), Warnings: []string{}}
	s.Warnings = append(s.Warnings, outdated(v)...)
	if c.Store == nil {
		if x := by[c.Name]; x != nil {
			s.Warnings = append(s.Warnings, noteTrouble(x, c.Trouble)...)
		}
		for _, x := range by {
			s.Members = append(s.Members, *x)
		}
		slices.SortFunc(s.Members, func(a, b httpapi.ClusterMember) int { return cmp.Compare(a.Name, b.Name) })
		s.Advice = "no quorum: " + c.Name + " waits for " + c.WaitsFor()
		return s
	}
	s.ID = c.ID
	var voters, answering, behind, others, mute, ready, disabled []string
	var unproven time.Duration
	lostData := false
	if log, ok := c.Store.(*raftstore.Store); ok {
		s.Leader, _, _ = log.Role()
		unproven = log.Unproven()
		newest := uint64(0)
		members := log.Members.List(ctx)
		upgrade := log.Versions.Status(members)
		s.Formats = httpapi.FormatStatus{New: log.NewFormats(), RecordsToMove: upgrade.Inline}
		if s.ID != "" { // an empty copy has no version yet
			s.Version = version(upgrade)
		}
		for _, m := range members {
			x := by[m.Name]
			if x == nil {
				x = &httpapi.ClusterMember{Name: m.Name, State: stateGone}
				by[m.Name] = x
			}
			switch {
			case m.Leader:
				x.Role = "leader"
			case m.Voter:
				x.Role = "voter"
			case x.Role != "leader" && x.Role != "voter": // a member that lost its folder is there twice for a while
				x.Role = "non-voter"
			}
			if m.Status != nil {
				s.Warnings = append(s.Warnings, skewed(m.Name, c.Name, m.Status.Ahead)...)
				s.Warnings = append(s.Warnings, noteTrouble(x, m.Status.Trouble)...)
				x.Applied = uint64(m.Status.Applied)
				if !m.Lost {
					s.Warnings = append(s.Warnings, m.Status.Warnings...)
					x.Behind, x.SnapshotBytes, x.SnapshotSentBytes = m.Behind, m.Snapshot.Size, m.Snapshot.Sent
				}
				newest = max(newest, uint64(m.Status.Last))
				if at := m.Status.Certificate.At; !at.IsZero() {
					x.CertificateEnds, x.CertificateRenews = &at, m.Status.Certificate.OnSchedule(time.Now())
				}
			} else if m.Behind {
				x.Behind, x.SnapshotBytes, x.SnapshotSentBytes = true, m.Snapshot.Size, m.Snapshot.Sent
			} else if m.Told.Disables() && x.State != stateGone {
				noteTrouble(x, m.Told)
			} else if x.State != stateGone {
				x.Problem = whySilent(x, m.Problem)
				mute = append(mute, m.Name)
			}
			sound := m.Status != nil && !m.Status.Trouble.Disables()
			switch {
			case !m.Voter:
				others = append(others, m.Name)
				if sound && !m.Behind && x.State == routing.Alive {
					ready = append(ready, m.Name)
				}
			default:
				voters = append(voters, m.Name)
				switch {
				case m.Lost:
					lostData = true
				case x.State == stateGone:
				case x.Trouble != nil && x.Trouble.Disables:
					disabled = append(disabled, m.Name)
				case m.Status == nil && !m.Behind:
				default:
					answering = append(answering, m.Name)
					if m.Behind {
						behind = append(behind, m.Name)
					}
				}
			}
		}
		for _, x := range by {
			if x.Role == "joining" {
				x.Problem = log.Members.Refusal(x.Name)
			}
			if x.State != stateGone && x.Problem == "" && newest > x.Applied {
				x.Lag = newest - x.Applied
			}
		}
	}
	for name, x := range by {
		x.Nodes = placed[name]
	}
	for _, names := range [][]string{voters, answering, behind, others, mute, ready, disabled} {
		slices.Sort(names)
	}
	for _, name := range slices.Sorted(maps.Keys(by)) {
		s.Members = append(s.Members, *by[name])
	}
	heard := s.Leader != "" && time.Since(c.Store.LeaderContact()) < routing.FreezeAfter
	hung := c.Trouble.Kind == persistence.DiskHung
	s.Quorum = heard && !hung && unproven == 0
	if s.Quorum {
		s.Survives = max(len(answering)-len(behind)-len(voters)/2-1, 0)
	}
	s.Advice = cmp.Or(withoutDisabled(s.Quorum, s.Survives, voters, answering, disabled), survival(s.Quorum, voters, answering, others, mute))
	log, replicated := c.Store.(*raftstore.Store)
	replicated = replicated && c.Membership != nil
	switch {
	case hung:
		s.Advice = hungHere(c.Name, len(s.Members))
	case s.Quorum:
		s.Advice = cmp.Or(catchingUp(voters, answering, behind), pendingVotes(voters, answering, ready), s.Advice)
	case heard:
		s.Advice = uncommitted(c.Name, s.Leader, unproven)
	case replicated && len(log.Members.FullDisks()) > 0:
		s.Advice = "no quorum: the disk is full on " + prose.And(log.Members.FullDisks()) + "; free some space there, and the cluster resumes by itself"
	case replicated && (lostData || len(voters) == 0):
		s.Advice = "no quorum: " + c.Name + " waits for " + log.Members.WaitsFor()
	}
	if warning := doubt.Read(c.Store).Warning(); warning != "" {
		s.Warnings = append(s.Warnings, warning)
	}
	s.Warnings = append(s.Warnings, lagging(s.Members)...)
	s.Warnings = append(s.Warnings, expiring(s.Members, time.Now())...)
	for _, m := range v.Members {
		if m.Full && m.Cut {
			s.Warnings = append(s.Warnings, fmt.Sprintf("the disk of %s is nearly full: it has given up its nodes until there is room", m.Name))
		} else if m.Full || m.Name == c.Name && c.Store.Stats().DiskLow {
			s.Warnings = append(s.Warnings, fmt.Sprintf("the disk of %s is nearly full: changes of its nodes are refused until there is room", m.Name))
		}
	}
	if c.Fleet != nil {
		s.Warnings = slices.Concat(s.Warnings, thin(v, unserved), c.driverWarnings())
	}
	return s
}

func (c Conductor) here() httpapi.HereStatus {
	if c.Fleet == nil {
		return httpapi.HereStatus{State: routing.Starting}
	}
	h := httpapi.HereStatus{State: httpapi.StateActive, Active: c.Fleet.Len(), Operations: int(c.Fleet.Stats().Operations)}
	switch {
	case c.Stopping:
		h.State = stateEnding
	case c.Membership == nil:
	default:
		if m := c.Membership.Self(); m.Draining {
			h.State = httpapi.StateDraining
		} else if m.Cordoned {
			h.State = httpapi.StateCordoned
		}
	}
	return h
}
