// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"

	"ferrite/node"
)

// restoreDeploy gives a node that has lost its instance the deploy interface that it had before.
func (s *step) restoreDeploy() {
	n := s.n
	if n.DriverInternalInfo[node.OriginalDeployKey] != nil && slices.Contains([]node.State{node.Available, node.Manageable, node.CleanFailed}, n.ProvisionState) {
		n.Interfaces, n.DriverInternalInfo = n.WithDeploy(n.ConfiguredDeploy()), node.Without(n.DriverInternalInfo, node.OriginalDeployKey, node.DetectedDeployKey)
	}
}

// trackCD notes in the intent, before the command is sent, that the drive may hold the flow's CD.
func trackCD(i *node.Intent, e node.Effect) {
	if e.Step.Is("boot", node.StepInsert) || e.Step.Is("boot", node.StepEject) {
		i.Inserted = e.Step.Step == node.StepInsert
	}
}

// leaveInstance begins a service or rescue. An active node has its own images in its drives, whatever an earlier flow has noted.
func (s *step) leaveInstance() {
	if s.n.ProvisionState == node.Active {
		s.forgetDisplaced()
	}
}

func (s *step) forgetDisplaced() {
	s.n.DriverInternalInfo = node.Without(s.n.DriverInternalInfo, node.DisplacedMedia)
}

// redisplace makes a user's change of a drive, as in state rescue, outlast the return to the instance. url "" = the drive was emptied.
func (s *step) redisplace(device, url string) {
	if images := s.n.Displaced(); images != nil {
		images[device] = url
		s.n.DriverInternalInfo = node.With(s.n.DriverInternalInfo, node.DisplacedMedia, s.n.DisplacedRecord(images))
	}
}
