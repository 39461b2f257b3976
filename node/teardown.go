// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// startTearDown starts the removal of the instance.
func (s *step) startTearDown(m SetProvision, f *PlannedFlow) error {
	if len(s.n.DeployStep)+len(s.n.ServiceStep) > 0 { // the waiting flow ends here
		s.n.DeployStep, s.n.ServiceStep = nil, nil
	}
	if s.env.Facts.Volumes.Used && s.n.InstanceUUID != "" {
		s.n.DriverInternalInfo = With(s.n.DriverInternalInfo, VolumesInstance, s.n.InstanceUUID)
	}
	if err := s.flow("delete", Intent{Verb: VerbTearDown, Steps: f.Steps, Agent: f.Switches, CleaningFailure: m.CleaningFailure}); err != nil {
		return err
	}
	if s.n.ConsoleEnabled { // stays enabled, so that the next deployment restores it (spec console.md section 3)
		s.notice(Notice{Action: "console_stop", Status: Start, Node: s.snap()})
		s.notice(Notice{Action: "console_stop", Status: End, Node: s.snap()})
	}
	return nil
}
