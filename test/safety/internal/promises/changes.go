// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package promises

import (
	"errors"

	"ferrite/node"
)

// checkChanges wants the commit that starts a deployment to have the request's image. checkForm sees to it that a refusal stores nothing.
func checkChanges(s *Step) error {
	request, _ := s.Msg.(node.SetProvision)
	if request.Changes == nil || !request.Deploys() {
		return nil
	}
	if s.Node.InstanceInfo["image_name"] != request.Changes.Want.InstanceInfo["image_name"] {
		return errors.New("F1: a deployment begins without the changes of its request")
	}
	return nil
}
