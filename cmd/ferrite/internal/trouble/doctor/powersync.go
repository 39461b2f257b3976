// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"ferrite/internal/text/prose"
	"ferrite/node/inventory/health"
)

// staleSeconds is the age from which a power state is old, as in the alert FerritePowerStale.
const staleSeconds = 300

// powerSync checks that the conductor reads all its nodes in time.
func (e *examination) powerSync() {
	const check = "power sync"
	m := e.metrics
	name := m.Label("conductor_info", "name")
	if forces, ok := m.Value("conductor_power_sync_forces"); ok && forces == 0 {
		e.add(areaConductor.OK("forcing power", "%s only observes (force_power_state_during_sync is false)", name))
	}

	wanted := "each confirmed every " + e.cfg.SyncInterval.String()
	advice := "check the CPU and the BMC classes below"
	if limits := e.bindingLimits(); limits != "" {
		advice = "raise " + limits + ", or sync_power_state_interval"
	}

	p99, measured := m.Quantile(0.99, "conductor_power_age_seconds")
	unread, counted := m.Value("conductor_power_unread_nodes")
	overdue := m.Count("conductor_power_overdue_nodes")
	switch {
	case overdue > 0:
		e.add(areaConductor.Warn(check, fmt.Sprintf("%s has never read %d of its nodes, which are overdue", name, overdue), wanted, advice))
	case measured && p99 > staleSeconds:
		e.add(areaConductor.Warn(check, "more than 1 % of the power states are older than 5 minutes", wanted, advice))
	case unread > 0:
		e.add(areaConductor.OK(check, "%s has yet to read %.0f of its nodes", name, unread))
	case measured && counted:
		e.add(areaConductor.OK(check, "99 %% of the power states are younger than %s; %s has read all its nodes", seconds(p99), name))
	case measured:
		e.add(areaConductor.OK(check, "99 %% of the power states are younger than %s", seconds(p99)))
	}
}

// failedReadings names each cause for which the conductor cannot read nodes.
func (e *examination) failedReadings() {
	for _, cause := range slices.Sorted(maps.Keys(health.Failures)) {
		f := health.Failures[cause]
		n := e.metrics.Count("conductor_bmc_failing_nodes", "cause", f.Name)
		found := fmt.Sprintf("%s of this conductor cannot be read: the BMC %s", prose.Count(n, "node"), f.Condition)
		switch {
		case n == 0:
		case cause == health.Silent: // a large fleet always has some, so the check of the classes judges their share
			e.add(areaConductor.OK("failed readings", `%s; see "ferrite node problems"`, found))
		default:
			e.add(areaConductor.Warn("failed readings", found, "none", f.Advice+`; see "ferrite node problems"`))
		}
	}
}

// bindingLimits names the settings that hold the power sync up; "" = none does.
func (e *examination) bindingLimits() string {
	const short = "conductor_bmc_rate_short"
	const perSubnet = "ipmi.subnet_rate"

	var which []string
	if n := e.metrics.Count(short, "setting", perSubnet); n > 0 {
		which = append(which, fmt.Sprintf("%s (subnets: %d)", perSubnet, n))
	}
	for _, setting := range e.metrics.Labels(short, "setting") {
		if setting != perSubnet && e.metrics.Count(short, "setting", setting) > 0 {
			which = append(which, setting)
		}
	}
	return strings.Join(which, ", ")
}

// rates checks that the limits for BMCs and their networks allow the power sync interval.
func (e *examination) rates() {
	found := e.ipmiRates()
	limits := e.bindingLimits()
	if limits == "" {
		if found != "" {
			e.add(areaConductor.OK("rates", "%s", found))
		}
		return
	}

	text := "too little is allowed by " + limits
	if strings.HasPrefix(limits, "ipmi.") {
		text = found + " at best; " + text
	}
	e.add(areaConductor.Warn("rates", text, "each node's power read every sync_power_state_interval",
		"make that longer, or the limit higher if BMCs and switches can handle it"))
}

// ipmiRates says what this conductor's share of IPMI's rates allows; "" = it reports none.
func (e *examination) ipmiRates() string {
	share, _ := e.metrics.Value("conductor_bmc_rate_share")
	if share <= 0 {
		return ""
	}

	found := fmt.Sprintf("1/%.0f of the BMC rates is this conductor's", 1/share)
	longest, _ := e.metrics.Value("conductor_bmc_round_seconds")
	if longest < 0.1 {
		return found + ", and limits nothing now"
	}
	round := time.Duration(longest * float64(time.Second)).Round(100 * time.Millisecond)
	return fmt.Sprintf("%s, which lets it read each IPMI node every %s", found, round)
}
