// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package tasks

import (
	"cmp"
	"slices"

	"ferrite/bmc/redfish/resource"
)

// oemStates says how a vendor shows progress beside the standard's states.
type oemStates struct {
	at                []string // keys of the object that has the property
	property          string
	running           []string
	scheduled         []string
	succeeded, failed []string
}

var (
	// An iDRAC's task is Pending while its job still fetches the image.
	dellJob = oemStates{
		at: []string{"Oem", "Dell"}, property: "JobState", running: []string{"Downloading", "Downloaded", "Scheduling", "Running"}, scheduled: []string{"Scheduled"},
	}
	// An iLO may name no task. Its update service shows the latest update, even one of another client.
	iloService = oemStates{
		at: []string{"Oem", "Hpe"}, property: "State", running: []string{"Uploading", "Verifying", "Writing", "Updating"},
		succeeded: []string{"Complete"}, failed: []string{"Error"},
	}
)

func (v oemStates) state(o object) string { return o.Object(v.at...).Text(v.property) }

// refine corrects a task that seems to wait by the state of its job.
func (s *Observation) refine(o object) {
	job := dellJob.state(o)
	s.scheduled = slices.Contains(dellJob.scheduled, job) || slices.Contains(dellJob.scheduled, s.State)
	if s.Progress == Waiting && slices.Contains(dellJob.running, job) {
		s.Progress, s.State = Running, job
	}
}

// ObserveService judges an update service, and reports whether it shows the progress of updates at all.
func ObserveService(o object) (s Observation, shown bool) {
	v := iloService
	s = Observation{Progress: Missing, State: resource.Clip(v.state(o)), Shared: true}
	switch s.Failed = slices.Contains(v.failed, s.State); {
	case slices.Contains(v.running, s.State):
		s.Progress = Running
	case s.Failed, slices.Contains(v.succeeded, s.State):
		s.Progress, s.messages = Finished, o.Object(v.at...).Objects("Result")
	}
	return s, s.State != "" && !o.Has("TaskState") && !o.Has("JobState")
}

// ShowsWrite reports whether an update service is at work on anybody's update.
func ShowsWrite(service object) bool {
	ami := service.Object("Oem", "AMIUpdateService")
	amiState := cmp.Or(ami.Text("UpdateInformation", "UpdateStatus"), ami.Text("UpdateStatus"))
	amiWrites := slices.Contains([]string{"Preparing", "Downloading", "VerifyingFirmware", "Flashing"}, amiState)
	iloWrites := slices.Contains(iloService.running, iloService.state(service))
	return amiWrites || iloWrites || service.Text("Status", "State") == "Updating"
}
