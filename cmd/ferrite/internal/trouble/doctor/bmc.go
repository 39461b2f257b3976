// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/host/doctor"
)

const areaBMC doctor.Area = "BMCs"

// withIPMI are the hardware types whose BMCs get the probe, which is an IPMI request.
var withIPMI = []string{"ipmi", "fake-hardware"}

// sampled is what one BMC of a class answered.
type sampled struct {
	answer doctor.Answer
	err    error
}

// classes checks the BMCs by driver and vendor.
func (e *examination) classes() {
	if e.fleet == nil {
		return
	}
	samples := make([]*sampled, len(e.fleet.Classes))
	if e.probe {
		ctx, cancel := context.WithTimeout(e.ctx, 30*time.Second)
		defer cancel()
		var probes errgroup.Group
		probes.SetLimit(16)
		for i, c := range e.fleet.Classes {
			if c.Sample != nil && slices.Contains(withIPMI, c.Driver) {
				probes.Go(func() error {
					answer, err := doctor.Probe(ctx, c.Sample.Why)
					samples[i] = &sampled{answer, err}
					return nil
				})
			}
		}
		_ = probes.Wait() // each sample keeps its own error
	}
	for i, c := range e.fleet.Classes {
		e.class(c, samples[i])
	}
}

// class evaluates one class of BMCs from the conductor's results and from the sample.
func (e *examination) class(c nodeClass, s *sampled) {
	check := c.Driver
	if c.Vendor != "" {
		check += " / " + ui.Plain(c.Vendor)
	}
	if c.Sample == nil {
		e.add(areaBMC.OK(check, "%d nodes without a BMC's address", c.Nodes))
		return
	}
	vendor := c.Vendor
	if vendor == "" || len(vendor) > 32 { // as package actors names them in the metrics
		vendor = "unknown"
	}
	refused := e.metrics.Count("conductor_bmc_request_seconds_count", "vendor", vendor, "code", "auth")
	unresolved := "" // a BMC's vendor is unknown before its first login, so this count is no total
	if refused > 0 && !e.loggedIn("vendor", vendor) {
		unresolved = fmt.Sprintf("; requests were refused (%d since the start) and none succeeded", refused)
	}
	found := fmt.Sprintf("%d nodes, %d failing, %d given up, %d refuse the login%s%s", c.Nodes, c.Failing, c.GivenUp, c.Refused, unresolved, e.latency(vendor))
	if c.Driver == "ipmi" {
		found += "; suites: " + suitesAsked(c.Suites)
	}
	name := cmp.Or(c.Sample.Name, c.Sample.Node)
	if s != nil && s.err == nil {
		found += fmt.Sprintf("; %s (%s) answers in %s, %s", ui.Plain(name), ui.Plain(c.Sample.Why), s.answer.Took.Round(10*time.Microsecond), suitesOffered(s.answer.Suites))
	}
	switch ipmi := s != nil && s.err == nil; {
	case s != nil && s.err != nil && c.GivenUp+c.Failing >= c.Nodes:
		e.add(areaBMC.Fail(check, found+"; "+ui.Plain(name)+" ("+ui.Plain(c.Sample.Why)+"): "+s.err.Error(), "a BMC that answers", "check the network to it (UDP port 623), its power and driver_info"))
	case s != nil && s.err != nil:
		e.add(areaBMC.Warn(check, found+"; "+ui.Plain(name)+" ("+ui.Plain(c.Sample.Why)+"): "+s.err.Error(), "a BMC that answers a request without a session", "if the conductor cannot switch it either, check the network from here to it"))
	case ipmi && !s.answer.IPMI2:
		e.add(areaBMC.Fail(check, found+"; it does not speak IPMI 2.0", "IPMI 2.0 (RMCP+)", "switch \"IPMI over LAN\" 2.0 on in the BMC, or bring its firmware up to date"))
	case ipmi && s.answer.Suites != nil && !slices.Contains(s.answer.Suites, 17) && !slices.Contains(s.answer.Suites, 3):
		e.add(areaBMC.Fail(check, found, "cipher suite 17 or 3: the others do not protect the session", "switch one of them on in the BMC"))
	case ipmi && slices.Contains(s.answer.Suites, 0):
		e.add(areaBMC.Warn(check, found, "no cipher suite 0: it lets anybody in without a password", "switch cipher suite 0 off in these BMCs"))
	case c.Refused > 0 || unresolved != "":
		e.add(areaBMC.Warn(check, found, "no refused logins", "correct user and password in driver_info: \"ferrite node list --fields name,last_error\""))
	case (c.Failing+c.GivenUp)*10 > c.Nodes:
		e.add(areaBMC.Warn(check, found, "fewer than 10 % failing", "check what these BMCs share: conductor, firmware, switch, credentials"))
	default:
		e.add(areaBMC.OK(check, "%s", found))
	}
}

// logins reports refused logins. They are no longer a warning once no node is refused and requests succeed.
func (e *examination) logins() {
	total := e.metrics.Count("conductor_bmc_logins_refused_total")
	if total == 0 {
		return
	}
	found, current := fmt.Sprintf("%d logins were refused by BMCs since this conductor started", total), 0
	if e.fleet != nil {
		for _, c := range e.fleet.Classes {
			current += c.Refused
		}
		found = fmt.Sprintf("%d BMCs refuse the login now; %s", current, found)
	}
	if e.fleet != nil && current == 0 && e.loggedIn() {
		e.add(areaConductor.OK("logins", "%s", found))
		return
	}
	advice := "correct the login in driver_info or unlock the account; such a BMC is left alone for 5 minutes"
	if e.fleet != nil && current == 0 {
		advice = "no login has succeeded since: ask again after the next power sync"
	}
	e.add(areaConductor.Warn("logins", found, "logins that succeed", advice))
}

// loggedIn reports whether a BMC request with these labels has succeeded.
func (e *examination) loggedIn(labels ...string) bool {
	return e.metrics.Count("conductor_bmc_request_seconds_count", append(labels, "code", "ok")...) > 0
}

// latency is how long the power readings of a vendor took, "" = there were none.
func (e *examination) latency(vendor string) string {
	const series = "conductor_bmc_request_seconds"
	labels := []string{"vendor", vendor, "op", "power status", "code", "ok"}
	half, ok := e.metrics.Quantile(0.5, series, labels...)
	most, _ := e.metrics.Quantile(0.99, series, labels...)
	if !ok {
		return ""
	}
	return fmt.Sprintf("; half of the readings within %s, 99 %% within %s", seconds(half), seconds(most))
}

// suitesAsked lists the cipher suites that driver_info requests.
func suitesAsked(counts map[string]int) string {
	var parts []string
	for _, k := range slices.Sorted(maps.Keys(counts)) {
		if k == "" {
			parts = append(parts, fmt.Sprintf("detected (17, then 3) on %d", counts[k]))
		} else {
			parts = append(parts, fmt.Sprintf("%s on %d", ui.Plain(k), counts[k]))
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "none")
}

func suitesOffered(list []int) string {
	if list == nil {
		return "does not report its suites"
	}
	parts := make([]string, len(list))
	for i, n := range list {
		parts[i] = strconv.Itoa(n)
	}
	return "offers suites " + strings.Join(parts, ",")
}
