// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// progress is what one look at a task, a job or a task monitor shows.
type progress int

const (
	running  progress = iota // also every state that is not known to be another
	waiting                  // it has not begun
	finished                 // it has ended, well or badly
	missing                  // the BMC does not know the address
	refused                  // an error status, which from a monitor may be the result of the work
)

// sight is one such look.
type sight struct {
	progress
	state    string
	status   int
	messages []object
	failed   bool   // with finished
	job      string // path of the job that continues the work
	listed   string // path of the task, if it was found in the BMC's lists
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
	jobMessage  = "OperationTransitionedToJob"
	sameMessage = "UpdateSkippedSameVersion"
)

var (
	taskPath = regexp.MustCompile(`(?i)/(tasks|jobs)/[^/]+/?$`)
	jobPath  = regexp.MustCompile(`(?i)/jobs/[^/]+/?$`)
)

// taskOf returns the path of the task, job or task monitor in an answer, "" if the work is done already.
func taskOf(r engine.Response) string {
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

func (s sight) says(keys ...string) bool {
	return slices.ContainsFunc(s.messages, func(message object) bool { return is(message, keys...) })
}

func (s sight) saysLast(keys ...string) bool {
	return len(s.messages) > 0 && is(s.messages[len(s.messages)-1], keys...)
}

// abandoned reports whether the BMC may only have stopped reporting on the work. OpenBMC ends a task so when it hears of no progress.
func (s sight) abandoned() bool { return s.state == "Cancelled" && s.saysLast("TaskAborted") }

// words returns the BMC's last messages.
func (s sight) words() string {
	var texts []string
	for _, message := range s.messages[max(0, len(s.messages)-4):] {
		texts = append(texts, cmp.Or(message.Text("Message"), message.Text("MessageId")))
	}
	return resource.Clip(node.MaskURLs(strings.Join(texts, " ")))
}

// jobOf returns the job to which a task has handed its work, "" if it names none.
func jobOf(o object) string {
	for _, message := range messagesOf(o) {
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

// sightOf judges a task, a job, or the answer of a monitor. With isResource, an answer without a state proves nothing.
func sightOf(r engine.Response, isResource bool) sight {
	o := r.Object
	s := sight{state: resource.Clip(cmp.Or(o.Text("TaskState"), o.Text("JobState"))), status: r.Status, messages: messagesOf(o), job: jobOf(o)}
	switch {
	case slices.Contains(waitingStates, s.state):
		if !s.saysLast(workMessages...) {
			s.progress = waiting
		}
	case s.state == "Stopping" && s.saysLast("TaskPaused"): // OpenBMC has staged the image
		s.progress = waiting
	case s.job == "" && s.says(jobMessage) && !o.Has("JobState"): // a job goes on, and only the BMC's lists can show it
		s.progress, s.state = missing, "handed to a job that is not named"
	case s.state == "Completed", slices.Contains(failedStates, s.state):
		s.progress = finished
	case s.state != "":
	case r.Status == http.StatusAccepted, r.Status == http.StatusOK && isResource:
		s.state = "without a state"
	default: // a monitor gives the answer of the operation itself
		s.progress, s.state = finished, "Completed"
	}
	skipped := s.says(skipMessages...) && !s.says(slices.Concat(awaitMessages, []string{"UpdateSuccessful", sameMessage})...)
	s.failed = s.state != "Completed" || cmp.Or(o.Text("TaskStatus"), o.Text("JobStatus")) == "Critical" || s.says(failureMessages...) || skipped
	return s
}

// maxJobHops bounds a chain of jobs within one look.
const maxJobHops = 4

// readTask looks at a task, and at the jobs that continue it. An error says nothing about the work.
func (m *machine) readTask(t *node.BMCTask) (s sight, err error) {
	for range maxJobHops {
		if s, err = m.readOnce(t); err != nil || s.job == "" {
			return s, err
		}
		t.Job, t.Seen, t.Resource, t.Ended = s.job, false, true, false // a job can be late, as a task can
	}
	return sight{state: "handed from job to job"}, nil
}

func (m *machine) readOnce(t *node.BMCTask) (sight, error) {
	path := resource.Path(cmp.Or(t.Job, t.Path))
	if path == "" {
		return sight{progress: missing, state: "not named"}, nil
	}
	r, err := m.client.Do(m.ctx, m.by, engine.Request{Method: http.MethodGet, Path: path}) // not repeated: a monitor may answer only once
	switch status := resource.Status(err); {
	case err == nil:
	case status == http.StatusNotFound || status == http.StatusGone:
		if r.Object, err = m.dellJob(path); r.Object == nil {
			return sight{progress: missing, state: "not found"}, err
		}
		r.Status = http.StatusOK
	case resource.Mentions(err, failureMessages...), resource.Mentions(err, skipMessages[:2]...):
		return sight{progress: finished, state: http.StatusText(status), failed: true, messages: []object{{"Message": err.Error()}}}, nil
	case t.Ended && t.Failure == "" && isResult(status) && !busy(err): // a monitor has given its result, and may answer anything since
		return sight{progress: missing, state: "not found"}, nil
	case t.Resource || !isResult(status) || busy(err):
		return sight{}, err
	default:
		return sight{progress: refused, state: http.StatusText(status), status: status, messages: []object{{"Message": err.Error()}}}, nil
	}
	t.Resource = t.Resource || r.Status == http.StatusOK && (r.Object.Has("TaskState") || r.Object.Has("JobState")) && taskPath.MatchString(path)
	return sightOf(r, t.Resource || taskPath.MatchString(path)), nil
}

// isResult reports whether a status can be the result of an operation. The others are about the request that has asked for it.
func isResult(status int) bool {
	return status >= http.StatusBadRequest && !slices.Contains([]int{
		http.StatusUnauthorized, http.StatusForbidden, http.StatusRequestTimeout, http.StatusTooManyRequests,
		http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout,
	}, status)
}

// dellJob returns the job behind a task, or nil. An iDRAC drops tasks at a reboot, while their jobs may still run or fail.
func (m *machine) dellJob(task string) (object, error) {
	_, id, found := strings.Cut(task, "/JID_")
	if !found {
		return nil, nil
	}
	manager, err := m.optional(m.managerPaths()...)
	if manager == nil {
		return nil, err
	}
	return m.optional(cmp.Or(manager.Link("Links", "Oem", "Dell", "Jobs"), manager.Link()+"/Jobs") + "/JID_" + id)
}
