// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/survey"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// A reading of hundreds of sensors must end, with its drives, before its caller gives up: the API waits 90 s, a round 300 s by default.
const (
	defaultSensorTime = time.Minute
	backgroundFactor  = 4
)

func (m *machine) forSurvey() survey.Machine {
	return survey.Machine{
		Reader: m.looking().Reader, Root: m.Root, System: func() object { return m.system }, Dell: m.node.Interfaces["inspect"] == idrac,
	}
}

// Sensors reads the sensors of all the machine's chassis, and its drives.
func (d driver) Sensors(ctx context.Context, n *node.Node) (node.Sensors, error) {
	return query(ctx, d, n, "get sensors", func(m *machine) (node.Sensors, error) {
		m.listsSince = time.Now().Add(-listAge)
		return survey.Sensors(m.hasty().forSurvey(), d.surveyTime(m.by))
	})
}

// surveyTime is how long a reading of many resources may take.
func (d driver) surveyTime(by engine.Caller) time.Duration {
	if by.Request == nil { // No user waits.
		return d.cfg.SensorTime * backgroundFactor
	}
	return d.cfg.SensorTime
}

// FirmwareInventory reads all firmware that the BMC lists. It pauses when the BMC asks for that.
func (d driver) FirmwareInventory(ctx context.Context, n *node.Node) (*node.FirmwareInventory, error) {
	return query(ctx, d, n, "get firmware inventory", func(m *machine) (*node.FirmwareInventory, error) {
		return survey.Firmware(m.hasty().forSurvey(), n.Summary(), d.surveyTime(m.by)), nil
	})
}

// Nameplate reads what the machine is.
func (d driver) Nameplate(ctx context.Context, n *node.Node) (*node.Nameplate, error) {
	return query(ctx, d, n, "get system", func(m *machine) (*node.Nameplate, error) {
		return survey.Nameplate(m.hasty().forSurvey(), d.surveyTime(m.by)), nil
	})
}

// inspect reads the inventory from the BMC. It fails without the properties that scheduling needs.
func (m *machine) inspect(object) (*node.Learned, error) {
	x, err := survey.Inspect(m.forSurvey(), m.bootMode)
	if errors.Is(m.ctx.Err(), context.Canceled) { // the survey takes what was cut off for gaps
		err = context.Cause(m.ctx)
	}
	if err != nil {
		return nil, err
	}
	if strings.Contains(resource.Text(m.node.Properties["capabilities"]), "boot_mode:") {
		x.Capabilities = nil
	}
	missing := slices.DeleteFunc([]string{"memory_mb", "cpu_arch"}, func(key string) bool { return x.Properties[key] != nil || m.node.Properties[key] != nil })
	if len(missing) > 0 {
		advice := "Some BMCs show them only while the machine is on: switch it on, or set them in the node's properties, and inspect again."
		return nil, m.invalid("Failed to inspect hardware. Reason: Failed to discover the following properties: %s on node %s. %s Missing: %s.",
			strings.Join(missing, ", "), m.node.UUID, advice, strings.Join(x.Missing, "; "))
	}
	return &node.Learned{Inspection: x}, nil
}

// listNetworkCards reads the addresses for the ports of a node whose agent is about to inspect it. The agent finds those that are missing.
func (m *machine) listNetworkCards(object) (*node.Learned, error) {
	x, err := survey.NetworkCards(m.forSurvey())
	return &node.Learned{Inspection: x}, err
}
