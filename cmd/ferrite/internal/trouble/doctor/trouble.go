// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"slices"
	"time"

	"ferrite/client"
	"ferrite/internal/host/doctor"
	"ferrite/persistence"
)

const (
	checkTrouble  = "disk and data"
	checkUpkeep   = "scrubs and repairs"
	wantedTrouble = "a disk that answers, and sound data"
)

// ownTrouble is the examined conductor's trouble by its metrics, which need no login; "" = none.
func (e *examination) ownTrouble() persistence.TroubleKind {
	for _, kind := range persistence.TroubleKinds {
		if e.metrics.Count("conductor_disk_trouble", "kind", string(kind)) > 0 {
			return kind
		}
	}
	return ""
}

// unlessTroubled returns some advice, unless the examined conductor's own disk or data is the cause.
func (e *examination) unlessTroubled(advice string) string {
	if t := (persistence.Trouble{Kind: e.ownTrouble()}); t.Disables() {
		return t.Kind.NextStep()
	}
	return advice
}

// troubles reports the trouble of each member's disk or data, and the repairs and scrubs of the examined one.
func (e *examination) troubles(members []client.Member) {
	name, own := e.metrics.Label("conductor_info", "name"), e.ownTrouble()
	described := slices.ContainsFunc(members, func(m client.Member) bool { return m.Name == name && m.Trouble != nil })
	if own != "" && !described {
		t := client.Trouble{Cause: own.Summary(), NextStep: own.NextStep(), Disables: persistence.Trouble{Kind: own}.Disables()}
		e.add(troubleFinding(name, t))
	}
	for _, m := range members {
		if m.Trouble != nil {
			e.add(troubleFinding(m.Name, *m.Trouble))
		}
	}
	if _, reports := e.metrics.Value("conductor_disk_trouble"); reports && own == "" && !described {
		e.add(e.upkeep(name))
	}
}

func troubleFinding(name string, t client.Trouble) doctor.Finding {
	if t.Disables {
		return areaConductor.Fail(checkTrouble, name+" is out of service: "+t.Cause, wantedTrouble, t.NextStep)
	}
	return areaConductor.Warn(checkTrouble, name+" keeps serving, but "+t.Cause, wantedTrouble, t.NextStep)
}

// upkeep judges the repairs and scrubs of a conductor that has no trouble now.
func (e *examination) upkeep(name string) doctor.Finding {
	m := e.metrics
	ago := func(series string) time.Duration { // by the conductor's own clock
		return time.Duration(m.Count("conductor_time_seconds")-m.Count(series)) * time.Second
	}
	const scrub = "conductor_scrub_last_time_seconds"
	scrubbed, unread := "no scrub has ended since its start", ago("process_start_time_seconds")
	if m.Count(scrub) > 0 {
		unread = ago(scrub)
		scrubbed = fmt.Sprintf("the last scrub ended %s ago", unread)
	}
	interval := time.Duration(m.Count("conductor_scrub_interval_seconds")) * time.Second
	switch repairs := m.Count("conductor_repairs_total"); {
	case repairs > 0:
		found := fmt.Sprintf("%s has repaired its data %s ago (repairs since its start: %d)", name, ago("conductor_repair_last_time_seconds"), repairs)
		return areaConductor.Warn(checkUpkeep, found, "no damage", "check its disk and the kernel's log, and replace the disk if this repeats (docs/guides/TROUBLESHOOTING.md)")
	case unread > 2*interval+time.Hour:
		return areaConductor.Warn(checkUpkeep, "on "+name+" "+scrubbed, "a complete scrub every "+interval.String(), "read its log, and raise scrub_rate_mb if the folder is large (docs/guides/TROUBLESHOOTING.md)")
	}
	return areaConductor.OK(checkUpkeep, "%s has needed no repair; %s", name, scrubbed)
}
