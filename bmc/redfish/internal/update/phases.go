// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package update

import (
	"cmp"
	"fmt"
	"net/http"
	"time"

	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/node"
)

// Phase is how far an update has come. The step that waits stores it.
type Phase int

// The phases in their order.
const (
	Staging   Phase = iota // until the task has ended, or waits for a reset
	Writing                // until the task has ended
	Verifying              // until the new version shows
)

// Action is what the driver does next.
type Action int

// The actions.
const (
	Wait    Action = iota // look again later
	Proceed               // the phase is over
	Fail                  // the work has failed, and nothing is written any more
	GiveUp                // the flow fails, and the guard stays
)

// Decision is an action with its reason, for those who wait or read the error.
type Decision struct {
	Action
	Why string
}

// State is what a flow has stored about an update.
type State struct {
	Phase
	Task   *node.BMCTask
	Waited time.Duration // in this phase
}

// Next notes a look in the state's task, and decides.
func (r Rules) Next(s State, l Look) Decision {
	if s.Phase == Verifying {
		return r.verify(s, l)
	}
	t, patience := s.Task, vanishingTime
	if Flashes(t) {
		patience = activationTime
	}
	r.Note(t, l)
	switch {
	case t.Ended && t.Failure != "":
		return Decision{Fail, t.Failure}
	case t.Ended && !r.writesInBoot(t, l), t.Staged && s.Phase == Staging:
		return Decision{Action: Proceed}
	case t.Failure != "" && t.State == http.StatusText(http.StatusInternalServerError) && r.lasted(t.Since, patience):
		return Decision{GiveUp, t.Failure}
	default:
		return Decision{Wait, fmt.Sprintf("task %s is still pending in state %.60q%s", cmp.Or(t.Job, t.Path), t.State, quoteWords(t))}
	}
}

// verify checks the result of an update: the version has changed, or the BMC has said that the image has the same one.
func (r Rules) verify(s State, l Look) Decision {
	t := s.Task
	unchanged := (l.Version == "" || l.Version == t.Before) && !t.Same
	switch {
	case unchanged && s.Waited < r.Scale(activationTime):
		return Decision{Wait, "the new version is still pending"}
	case l.Task.Progress == tasks.Running:
		return Decision{Wait, "the update is still pending: " + l.Task.State}
	case unchanged && t.Before != "": // a BMC that shows no version leaves only its task to go by
		return Decision{Fail, fmt.Sprintf("%s had version %q, and has %q %s after the update's task%s. "+
			"The image has the same version, does not suit the component, or must be activated on the BMC.", t.Component, t.Before, l.Version, activationTime, quoteWords(t))}
	default:
		return Decision{Action: Proceed}
	}
}

func quoteWords(t *node.BMCTask) string {
	if t.Words == "" {
		return ""
	}
	return "; the BMC's last words: " + t.Words
}
