// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package update

import (
	"ferrite/node"
	"ferrite/node/inventory/fwversion"
)

// Runs reports whether a reported version is the wanted one. Versions that cannot be compared are not.
func Runs(reported, wanted string) bool {
	return wanted != "" && fwversion.Compare(reported, wanted) == fwversion.Equal
}

// changed reports whether the component of an update has another version than before.
func changed(t *node.BMCTask, l Look) bool {
	if t.Before == "" {
		return Runs(l.Version, t.Wanted)
	}
	return l.Version != "" && l.Version != t.Before
}

// shown reports whether no other version will appear: one has, or the BMC has said that the image has the installed one.
// If a wanted version does not run yet, that word may be about an image which the boot has yet to activate.
func shown(t *node.BMCTask, l Look) bool { return changed(t, l) || t.Same && t.Wanted == "" }

// expectsVersion reports whether an update has failed unless its version appears. An image without a component may be for any device.
func expectsVersion(t *node.BMCTask) bool {
	return t.Component != "" && (t.Before != "" || t.Wanted != "")
}
