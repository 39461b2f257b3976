// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"

	"ferrite/node"
)

// replaceStandIn gives a free node whose driver_info is changed the deploy interface that it would have got with that from the start
// (F5). Other nodes keep theirs, and their plans refuse it.
func (s *step) replaceStandIn(m node.UpdateNode) {
	n := s.n
	next := s.env.Policy.Successor(n)
	free := slices.Contains(loose, n.ProvisionState) && !n.InUse() && !n.Suspect
	if next == "" || !free || !slices.Contains(m.Changed, "driver_info") {
		return
	}
	s.history("conductor", fmt.Sprintf("The deploy interface is now %q: %q only stood in while no ramdisk was named.", next, n.Interfaces["deploy"]), false)
	n.Interfaces, n.ProvisionalDeploy = n.WithDeploy(next), false
}
