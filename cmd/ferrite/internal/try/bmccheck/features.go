// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmccheck

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	redfishengine "ferrite/bmc/redfish/engine"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// feature is a line of the report. This file has those that all drivers read in the same way.
type feature struct {
	name string
	read func(context.Context) (Finding, error)
}

const (
	maxEvents = 100 // the newest ones
	maxFaults = 5   // that are named
)

// fixed is a feature for which there is nothing to read.
func fixed(name string, result Result, detail string) feature {
	return feature{name, func(context.Context) (Finding, error) { return Finding{Result: result, Detail: detail}, nil }}
}

// joined lists the texts that are not empty.
func joined(separator string, texts ...string) string {
	return strings.Join(present(texts...), separator)
}

func present(texts ...string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

var errNoPowerState = errors.New("the BMC shows no power state")

func (s *session) powerState(ctx context.Context) (Finding, error) {
	state, err := s.Power.PowerState(ctx, s.node)
	showsError := err == nil && state == node.PowerError
	if showsError || errors.Is(err, redfishengine.ErrNoPowerState) {
		return Finding{}, errNoPowerState
	}
	s.report.Usable = err == nil
	return Finding{Result: Works, Detail: string(state)}, err
}

func (s *session) identity(ctx context.Context) (Finding, error) {
	id, err := s.Identifier.ReadIdentity(ctx, s.node)
	if err != nil {
		return Finding{}, err
	}
	plate, err := s.Nameplate.Nameplate(ctx, s.node)
	if err != nil {
		return Finding{}, err
	}
	s.plate, s.report.Serial = *plate, cmp.Or(plate.Serial, id.Serial)
	if !id.GUID.IsZero() {
		s.report.GUID = id.GUID.String()
	}
	found := Finding{Result: Works, Detail: cmp.Or(joined(" ", plate.Vendor, plate.Model), "no maker and no model"), Problems: present(plate.Missing)}
	if id.IsEmpty() {
		found.Problems = append(found.Problems, "the BMC shows neither a GUID nor a serial number, so Ferrite cannot notice another machine at this address")
	}
	return found, nil
}

func (s *session) bootDevice(ctx context.Context) (Finding, error) {
	device, err := s.Boot.BootDevice(ctx, s.node)
	found := Finding{Result: Works, Detail: cmp.Or(device.Device, "the machine's own order")}
	if err != nil || s.BootMode == nil {
		return found, err
	}

	mode, err := s.BootMode.BootMode(ctx, s.node)
	if mode != "" {
		found.Detail += ", in boot mode " + mode
	}
	return found, err
}

func (s *session) sensors(ctx context.Context) (Finding, error) {
	sensors, err := s.Sensors.Sensors(ctx, s.node)
	if len(sensors.All)+len(sensors.Missing) == 0 {
		return Finding{Result: Absent}, err
	}
	if len(sensors.All) == 0 {
		return Finding{Result: Failed, Problems: sensors.Missing}, err
	}
	known := 0
	for _, sensor := range sensors.All {
		if sensor.Known {
			known++
		}
	}
	return Finding{Result: Works, Detail: fmt.Sprintf("%s, %d with a reading", prose.Count(len(sensors.All), "sensor"), known), Problems: sensors.Missing}, err
}

func (s *session) health(ctx context.Context) (Finding, error) {
	parts, err := s.Examiner.Examine(ctx, s.node)
	found := Finding{Result: Works, Detail: prose.Count(len(parts.Parts), "part") + ", " + describeFaults(parts.Faults)}
	switch {
	case len(parts.Gaps) > 0:
		found.Problems = describeGaps(parts.Gaps)
	case parts.Partial:
		found.Problems = []string{"the BMC may have more parts than could be read"}
	case len(parts.Parts)+len(parts.Faults) == 0:
		found = Finding{Result: Absent}
	}
	return found, err
}

func describeGaps(gaps []health.Gap) (lines []string) {
	for _, g := range gaps {
		lines = append(lines, g.What+": "+g.Reason)
	}
	return lines
}

func describeFaults(faults []health.Fault) string {
	if len(faults) == 0 {
		return "no fault shown"
	}
	var causes []string
	for _, f := range faults {
		causes = append(causes, f.Cause())
	}
	slices.Sort(causes)
	causes = slices.Compact(causes)
	if len(causes) > maxFaults {
		causes = append(causes[:maxFaults], "others")
	}
	return prose.Count(len(faults), "fault") + ": " + strings.Join(causes, "; ")
}

// eventLog reads the log as the health check does, and then as a user does.
func (s *session) eventLog(ctx context.Context) (Finding, error) {
	news, err := s.Examiner.News(ctx, s.node, health.Position{})
	gaps := describeGaps(news.Gaps)
	switch {
	case news.Absent && len(gaps) > 0:
		return Finding{Result: Failed, Problems: gaps}, err
	case err != nil || news.Absent:
		return Finding{Result: Absent}, err
	}
	events, err := s.Events.Events(ctx, s.node, maxEvents)
	detail := prose.Count(len(events.All), "event")
	if len(events.All) == maxEvents {
		detail = "the newest " + detail
	}
	if news.Full {
		detail += "; the log is full"
	}
	return Finding{Result: Works, Detail: detail, Problems: append(gaps, events.Missing...)}, err
}

// offered is the finding for changes that the BMC does not rule out.
func offered[S ~string](what []S) Finding {
	if len(what) == 0 {
		return Finding{Result: Absent}
	}
	var words []string
	for _, w := range what {
		words = append(words, string(w))
	}
	return Finding{Result: NotTried, Detail: "offered: " + strings.Join(words, ", ")}
}
