// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"strings"
	"time"

	"ferrite/bmc/redfish/internal/survey"
	"ferrite/node"
)

// A BMC may answer after a firmware update and then restart once more. The next step therefore starts only after it has answered
// several times in a row (spec redfish-driver.md section 9). Each answer is a follow-up step, so the count survives a takeover.
const (
	stableStep     = "firmware.await_stable"
	stableAnswers  = 3
	stableInterval = 30 * time.Second
	maxOutages     = 5
)

func stableSpec(component string, answers, outages float64) node.StepSpec {
	return spec(stableStep, object{"component": component, "answers": answers, "outages": outages})
}

func stableCounts(args object) (answers, outages float64) {
	answers, _ = args["answers"].(float64)
	outages, _ = args["outages"].(float64)
	return answers, outages
}

// awaitStable counts one answer of system, manager and chassis.
func (m *machine) awaitStable(args object) (*node.Learned, error) {
	t, _ := m.node.BMCTask()
	if m.work().StillBoots(t) {
		return nil, pendingError("the end of the machine's boot is still pending")
	}
	if m.within(stableInterval) && waited(m.node) < m.cfg.PollInterval {
		return nil, pendingError("the BMC must answer several times in a row, and its next answer is still pending")
	}
	if _, err := m.chassis(); err != nil {
		return nil, err
	}
	all, err := m.firmware()
	if err != nil {
		return nil, err
	}
	l := countAnswer(all, args)
	if l.Then == nil { // an image may have changed other components too
		l.Inventory = survey.Firmware(m.hasty().forSurvey(), m.node.Summary(), inventoryTime)
	}
	return l, nil
}

// countAnswer records the versions and asks for the next answer, if one is still needed.
func countAnswer(all []node.FirmwareComponent, args object) *node.Learned {
	l, component := &node.Learned{Firmware: all}, args.Text("component")
	for i := range all {
		all[i].Flashed = all[i].Component == strings.TrimSpace(component)
	}
	if answers, outages := stableCounts(args); answers+1 < stableAnswers {
		l.Then = []node.StepSpec{stableSpec(component, answers+1, outages)}
	}
	return l
}

// countOutage restarts the count after a failed poll.
func countOutage(n *node.Node, args object, err error) (*node.Learned, error) {
	switch answers, outages := stableCounts(args); {
	case answers == 0: // the same outage
		return nil, err
	case outages+1 >= maxOutages:
		return nil, refusal(n, node.Internal, "the BMC has stopped answering %d times since the firmware update; check its log: %v", maxOutages, err)
	default:
		return then(stableSpec(args.Text("component"), 0, outages+1)), nil
	}
}
