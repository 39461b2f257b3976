// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"maps"
	"slices"

	"ferrite/node"
)

// RecordVIFs returns the updates after which a node has exactly the given VIFs, by the UUID of their port or group. It is for a node that
// another service has deployed, and that is not yet taken over.
func RecordVIFs(at Around, vifs map[string]string) ([]node.Msg, error) {
	if n := at.Node; n.ProvisionState != node.Enroll && !n.EnrolledInUse() {
		return nil, no(node.Conflict, "Cannot record the VIFs of node %s while it is in state %q: wanted %q. Attach or detach them instead.", n.UUID, n.ProvisionState, node.Enroll)
	}
	var updates []node.Msg
	known, changed := map[string]bool{}, []string{"internal_info"}
	for _, p := range at.Ports {
		if known[p.UUID] = true; attachedVIF(p.InternalInfo) != vifs[p.UUID] {
			want := *p
			want.InternalInfo = withVIF(p.InternalInfo, vifs[p.UUID])
			updates = append(updates, UpdatePort{&want, changed})
		}
	}
	for _, g := range at.Groups {
		if known[g.UUID] = true; attachedVIF(g.InternalInfo) != vifs[g.UUID] {
			want := *g
			want.InternalInfo = withVIF(g.InternalInfo, vifs[g.UUID])
			updates = append(updates, Update[Portgroup]{&want, changed})
		}
	}
	places := map[string]string{}
	for _, uuid := range slices.Sorted(maps.Keys(vifs)) {
		if !known[uuid] {
			return nil, no(node.Invalid, "Node %s has no port or port group with UUID %.40q.", at.Node.UUID, uuid)
		}
		if other := places[vifs[uuid]]; other != "" {
			return nil, no(node.Invalid, "VIF %q is given for both %s and %s: wanted one place.", vifs[uuid], other, uuid)
		}
		places[vifs[uuid]] = uuid
	}
	return updates, nil
}
