// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"errors"
	"slices"
	"time"

	"ferrite/node"
)

// Component reads one component of the firmware inventory; its Name is empty if the BMC does not list it. An update asks at each poll,
// so the other entries are read only if no ID shows the name.
func Component(m Machine, name string, limit time.Duration) (node.Component, error) {
	s := &survey{Machine: m, until: time.Now().Add(limit)}
	var paths []string
	for _, member := range s.membersAtOnce(firmwarePart, s.updateService().Link("FirmwareInventory")) {
		if byID, is := nameByID(idOf(member.Link())); is != spare && commonName(byID) == name {
			paths = append(paths, member.Link())
		}
	}
	named := func(c node.Component) bool { return c.Name == name }
	if len(paths) == 1 {
		all := components(s.withoutOtherMachines(s.each(firmwarePart, paths)), idOf(m.System().Link()))
		if i := slices.IndexFunc(all, named); i >= 0 {
			return all[i], nil
		}
	}
	x := Firmware(m, &node.Summary{}, limit)
	switch i := slices.IndexFunc(x.Components, named); {
	case i >= 0:
		return x.Components[i], nil
	case x.Missing != "":
		return node.Component{}, errors.New(x.Missing)
	default:
		return node.Component{}, nil
	}
}
