// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/internal/text/prose"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
)

// WaitsFor describes what this member needs while it starts, or knows no leader. The text completes "waits for".
func (ms *Members) WaitsFor() string {
	if ms.s.hung() {
		return "the disk of its data folder, which hangs"
	}
	if ms.s.stalls.absent.Load() != nil && time.Since(ms.s.raft.LastContact()) < behindAfter {
		return "the entries that it has missed while its disk hung"
	}
	if ms.s.fullApart.Load() {
		return "room on the disk of its data folder, which is full"
	}
	if leader, _, leads := ms.s.Role(); leader != "" && !leads && !ms.s.open.Load() && time.Since(ms.s.raft.LastContact()) < behindAfter {
		return "the rest of the log from " + leader + `, where "ferrite cluster members" shows the progress`
	}
	if full := ms.FullDisks(); len(full) > 0 {
		return "room on the disk of " + prose.And(full)
	}
	p := presence{live: slices.Sorted(slices.Values(ms.s.cfg.Net.Live()))}
	if stranded := ms.s.cfg.Net.Stranded; stranded != nil {
		p.empty, p.leaderless = stranded()
	}
	servers := ms.s.raft.GetConfiguration().Configuration().Servers
	if len(servers) == 0 {
		return p.admission()
	}
	// This member has a log, whatever gossip still says.
	p.empty = slices.DeleteFunc(p.empty, func(name string) bool { return name == ms.s.cfg.Name })
	for _, m := range servers {
		if m.Suffrage == raft.Voter {
			p.voters = append(p.voters, datadir.MemberName(m.ID))
		}
	}
	slices.Sort(p.voters)
	refusal := ""
	p.live = slices.DeleteFunc(p.live, func(name string) bool {
		refused := name != ms.s.cfg.Name && ms.Refusal(name) != ""
		if refused { // /readyz needs no login, so the reason stays in the log
			refusal += "; " + name + " runs, but is incompatible (see the log)"
		}
		return refused
	})
	return p.election() + refusal
}

// waitingReport is the body of a request for the status from a member that waits for a repair. It has no log then, so its own port does not
// answer.
type waitingReport struct {
	Name    string
	Trouble persistence.Trouble
	at      time.Time // of its receipt
}

// reportLife is how long a waitingReport holds. Its sender repeats it every few seconds.
const reportLife = 15 * time.Second

func (r *waitingReport) encode() []byte {
	if r == nil {
		return nil
	}
	body, _ := json.Marshal(r) // of plain fields
	return body
}

// noteWaiter keeps the report in a request for the status, if there is one and it is from a member.
func (ms *Members) noteWaiter(body []byte) {
	r := waitingReport{at: time.Now()}
	if len(body) > 0 && json.Unmarshal(body, &r) == nil && namesIn(ms.s.raft.GetConfiguration().Configuration().Servers)[r.Name] {
		ms.waiters.Store(r.Name, r)
	}
}

// toldBy returns the trouble that a member has lately reported in this way.
func (ms *Members) toldBy(name string) persistence.Trouble {
	if r, ok := ms.waiters.Load(name); ok && time.Since(r.(waitingReport).at) < reportLife {
		return r.(waitingReport).Trouble
	}
	return persistence.Trouble{}
}

// presence is who is there, by sorted names. A vote belongs to a data folder, not to a name: a member that is empty cannot cast it.
type presence struct {
	voters, live, empty, leaderless []string
}

const seeRecover = `see "ferrite cluster recover --help"`

// admission describes what a member without a log waits for.
func (p presence) admission() string {
	const goal = "the log's leader to take this conductor in: "
	if len(p.leaderless) == 0 || len(p.empty)+len(p.leaderless) < len(p.live) {
		return goal + "it must reach its --raft-listen address, and hold the same cluster key"
	}
	return fmt.Sprintf(`%sthere is none, and %s cannot vote with an empty data folder; the log is on %s: put the old data folders back, or %s`,
		goal, prose.And(p.empty), prose.And(p.leaderless), seeRecover)
}

// election describes what a member with a log waits for.
func (p presence) election() string {
	var there, missing, lost []string
	for _, name := range p.voters {
		switch {
		case !slices.Contains(p.live, name):
			missing = append(missing, name)
		case slices.Contains(p.empty, name):
			lost = append(lost, name)
		default:
			there = append(there, name)
		}
	}
	needed := len(p.voters)/2 + 1
	count := fmt.Sprintf("%d of %d voters are here, %d are needed", len(there), len(p.voters), needed)
	if len(lost) > 0 {
		count += "; " + prose.And(lost) + " came back without data and cannot vote"
	}
	switch {
	case len(there) >= needed:
		return "the voters to elect a leader: " + count
	case len(there)+len(missing) >= needed:
		return prose.And(missing) + ": " + count
	}
	withLog := slices.DeleteFunc(slices.Clone(p.live), func(name string) bool { return slices.Contains(p.empty, name) })
	return fmt.Sprintf("an operator, because waiting cannot help: %s; put the old data folders back, or rebuild the cluster from the log on %s: %s",
		count, prose.And(withLog), seeRecover)
}
