// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/node"
)

// New firmware of a BMC answers readings minutes before it takes an update, and nothing shows when it will. So an image that such a BMC
// is too busy for is offered again after a pause. Each try is a step of its own, which the log holds before it is sent (S12).

// keyBMCUpdated is the key of driver_internal_info that says when the BMC has last taken an image that may be its own. The next image
// may come with another request.
const keyBMCUpdated = "bmc_updated_at"

// Bounds of the pause between two tries.
const (
	leastBusyPause = 30 * time.Second
	mostBusyPause  = 5 * time.Minute
)

// noteBMCUpdate returns the findings for driver_internal_info of an image that the BMC has taken.
func noteBMCUpdate(component string) map[string]any {
	if component != "bmc" && component != "" {
		return nil
	}
	return map[string]any{keyBMCUpdated: time.Now().UTC().Format(time.RFC3339)}
}

// sinceBMCUpdate returns the time since then, which is centuries for a BMC without an update.
func sinceBMCUpdate(n *node.Node) time.Duration {
	at, _ := time.Parse(time.RFC3339, node.Text(n.DriverInternalInfo[keyBMCUpdated])) // none = zero
	return time.Since(at)
}

// whenReady returns the steps that repeat a step which has failed with err; nil = the failure is final.
func (c *Config) whenReady(n *node.Node, st node.StepSpec, err error) []node.StepSpec {
	record, _ := n.BMCTask()
	tookNothing := busy(err) && !engine.Describe(err).Unknown
	switch {
	case !tookNothing, sinceBMCUpdate(n) > c.TaskTimeout:
		return nil
	case len(record.Earlier) > 0: // the pause follows no task, so their guard would be dropped
		return nil
	default:
		return []node.StepSpec{spec(st.Interface+".await_ready", nil), st}
	}
}

func (m *machine) awaitReady(object) (*node.Learned, error) {
	pause := min(max(sinceBMCUpdate(m.node)/4, m.scaled(leastBusyPause)), m.scaled(mostBusyPause))
	aborted := m.node.Paused != nil && m.node.Paused.Stop
	if m.waited < pause && !aborted {
		return nil, pendingError("the BMC is still busy after its own update, and is offered the image again soon")
	}
	return nil, nil
}
