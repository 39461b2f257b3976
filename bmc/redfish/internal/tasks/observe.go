// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package tasks

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// Progress is what one look at a task, a job or a task monitor shows.
type Progress int

// The kinds of progress.
const (
	Running  Progress = iota // also every state that is not known to be another
	Waiting                  // it has not begun
	Finished                 // it has ended, well or badly
	Missing                  // the BMC does not know the address
	Refused                  // an error status, which from a monitor may be the result of the work
)

// Observation is one such look.
type Observation struct {
	Progress
	State    string
	Status   int
	messages []object
	Failed   bool   // only with Finished
	Job      string // path of the job that continues the work
	Listed   string // path of the task, if it was found in the BMC's lists
	Shared   bool   // the state is that of the BMC's latest update, which may be an earlier one

	scheduled bool // the job has its image, and runs in the next boot
}

// States of the Task and Job schemas, and of Dell's jobs. Interrupted and Suspended tasks are expected to restart, and those that are
// Stopping or Cancelling have not stopped yet.
var (
	waitingStates = []string{"New", "Starting", "Pending", "Scheduled"}
	failedStates  = []string{"Exception", "Killed", "Cancelled", "Invalid", "Failed", "CompletedWithErrors"}
)

// Messages of the Update registry.
var (
	failureMessages = []string{"TransferFailed", "VerificationFailed", "ApplyFailed", "ActivateFailed"}
	skipMessages    = []string{"UpdateNotApplicable", "NoTargetsDetermined", "UpdateSkipped", "UpdateSkippedVersionTooLow"}
	workMessages    = []string{"UpdateInProgress", "TransferringToComponent", "VerifyingAtComponent", "InstallingOnComponent", "ApplyingOnComponent"}
	awaitMessages   = []string{"AwaitToUpdate", "AwaitToActivate"}
)

const (
	jobMessage   = "OperationTransitionedToJob"
	sameMessage  = "UpdateSkippedSameVersion"
	pauseMessage = "TaskPaused"
	intervention = "UserIntervention" // a state
)

var (
	taskPath = regexp.MustCompile(`(?i)/(tasks|jobs)/[^/]+/?$`)
	jobPath  = regexp.MustCompile(`(?i)/jobs/[^/]+/?$`)
)

// Path returns the path of the task, job or task monitor in an answer, "" if the work is done already.
func Path(r engine.Response) string {
	switch job := jobOf(r.Object); {
	case job != "":
		return job
	case r.Object.Has("TaskState"), r.Object.Has("JobState"):
		return cmp.Or(r.Object.Link(), r.Location, resource.Path(r.Object.Text("TaskMonitor")))
	case r.Status == http.StatusAccepted:
		return cmp.Or(r.Location, r.Object.Link())
	case taskPath.MatchString(r.Location):
		return r.Location
	default:
		return ""
	}
}

// IsResource reports whether a path names a task or a job, and not a monitor.
func IsResource(path string) bool { return taskPath.MatchString(path) }

// SameVersion reports whether an update was skipped because the component has that version already.
func (s Observation) SameVersion() bool { return s.says(sameMessage) && !s.says("UpdateSuccessful") }

func (s Observation) says(keys ...string) bool {
	return slices.ContainsFunc(s.messages, func(message object) bool { return is(message, keys...) })
}

func (s Observation) saysLast(keys ...string) bool {
	return len(s.messages) > 0 && is(s.messages[len(s.messages)-1], keys...)
}

// Abandoned reports whether the BMC may only have stopped reporting on the work. OpenBMC ends a task so when it hears of no progress.
func (s Observation) Abandoned() bool { return s.State == "Cancelled" && s.saysLast("TaskAborted") }

// Words returns the BMC's last messages.
func (s Observation) Words() string {
	var texts []string
	for _, message := range s.messages[max(0, len(s.messages)-4):] {
		texts = append(texts, cmp.Or(message.Text("Message"), message.Text("MessageId")))
	}
	return resource.Clip(node.MaskURLs(strings.Join(texts, " ")))
}

// jobOf returns the job to which a task has handed its work, "" if it names none.
func jobOf(o object) string {
	for _, message := range Messages(o) {
		if !is(message, jobMessage) {
			continue
		}
		for _, word := range slices.Concat(message.Texts("MessageArgs"), strings.Split(message.Text("Message"), "'")) {
			if path := resource.Path(word); path != "" && path != o.Link() {
				return path
			}
		}
	}
	for _, path := range o.Links("Links", "CreatedResources") {
		if jobPath.MatchString(path) && path != o.Link() {
			return path
		}
	}
	return ""
}

// Observe judges a task, a job, or the answer of a monitor. With isResource, an answer without a state proves nothing.
func Observe(r engine.Response, isResource bool) Observation {
	o := r.Object
	if s, shown := ObserveService(o); shown {
		return s
	}
	s := Observation{State: resource.Clip(cmp.Or(o.Text("TaskState"), o.Text("JobState"))), Status: r.Status, messages: Messages(o), Job: jobOf(o)}
	switch {
	case slices.Contains(waitingStates, s.State), s.State == intervention && s.AwaitsReset():
		if !s.saysLast(workMessages...) {
			s.Progress = Waiting
		}
	case s.State == "Stopping" && s.saysLast(pauseMessage): // OpenBMC has staged the image
		s.Progress = Waiting
	case s.Job == "" && s.says(jobMessage) && !o.Has("JobState"): // a job goes on, and only the BMC's lists can show it
		s.Progress, s.State = Missing, "handed to a job that is not named"
	case s.State == "Completed", slices.Contains(failedStates, s.State):
		s.Progress = Finished
	case s.State != "":
	case r.Status == http.StatusAccepted, r.Status == http.StatusOK && isResource:
		s.State = "without a state"
	default: // a monitor gives the answer of the operation itself
		s.Progress, s.State = Finished, "Completed"
	}
	s.refine(o)
	skipped := s.says(skipMessages...) && !s.says(slices.Concat(awaitMessages, []string{"UpdateSuccessful", sameMessage})...)
	s.Failed = s.State != "Completed" || cmp.Or(o.Text("TaskStatus"), o.Text("JobStatus")) == "Critical" || s.says(failureMessages...) || skipped
	return s
}

// ObserveError judges an error status. Unless it says that an update has failed, it is Refused.
func ObserveError(err error) Observation {
	status := resource.Status(err)
	s := Observation{Progress: Refused, State: http.StatusText(status), Status: status, messages: []object{{"Message": err.Error()}}}
	if resource.Mentions(err, failureMessages...) || resource.Mentions(err, skipMessages[:2]...) {
		s.Progress, s.Status, s.Failed = Finished, 0, true
	}
	return s
}

// ObserveOpen judges a member of a BMC's list, and reports whether it is an open task or job whose name, request or messages match.
func ObserveOpen(o object, about *regexp.Regexp) (Observation, bool) {
	s := Observe(engine.Response{Status: http.StatusOK, Object: o}, true)
	open := s.Progress <= Waiting && (o.Has("TaskState") || o.Has("JobState")) && s.State != "Service"
	return Observation{Progress: s.Progress, State: resource.Clip(o.Link()) + " is " + s.State, Listed: o.Link()},
		open && about.MatchString(fmt.Sprint(o.Text("Name"), o.Text("Payload", "TargetUri"), s.messages))
}
