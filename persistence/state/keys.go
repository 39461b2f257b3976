// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"strconv"
	"strings"

	"ferrite/persistence"
	"ferrite/persistence/fact"
)

// ClusterKey is the record that names the cluster.
var ClusterKey = fact.ClusterID.Key()

// RotationKey is the record of a rotation.
var RotationKey = fact.Rotation.Key()

// Conductors of the first release exit on an unknown kind. Later kinds are therefore written as settings, which those keep, copy and back
// up as opaque bytes: versions run side by side whatever has been added.
const (
	firstKinds  = persistence.KindChassis // the last kind that the first release knows
	laterPrefix = "kind/"                 // of a setting's ID: "kind/9/UUID"
)

var laterPrefixes = func() (byKind [256]string) {
	for kind := range byKind {
		byKind[kind] = laterPrefix + strconv.Itoa(kind) + "/"
	}
	return byKind
}()

// storedKind returns a kind as log and state have it, and the prefix that the IDs of its records have there.
func storedKind(k persistence.Kind) (_ persistence.Kind, prefix string) {
	if k <= firstKinds {
		return k, ""
	}
	return persistence.KindSetting, laterPrefixes[k]
}

// keyFrom returns the key that a stored one stands for. A kind that this version does not know stays a setting.
func keyFrom(k persistence.Key) persistence.Key {
	if k.Kind != persistence.KindSetting {
		return k
	}
	rest, later := strings.CutPrefix(k.ID, laterPrefix)
	number, id, cut := strings.Cut(rest, "/")
	if n, err := strconv.ParseUint(number, 10, 8); later && cut && err == nil && persistence.Kind(n) > firstKinds && persistence.Kind(n).Known() {
		return persistence.Key{Kind: persistence.Kind(n), ID: id}
	}
	return k
}
