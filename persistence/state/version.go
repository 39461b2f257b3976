// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/fact"
)

var (
	// VersionKey is the record that holds the cluster version (L1). Without it the version is 1. It is never deleted.
	//
	// Its value has format 2, so that releases up to 0.2.0 refuse every folder, log entry and backup that holds it. The value is the byte 3,
	// which means version 2, and then any later version in a second byte. Releases 0.3.0 and 0.4.0 do not read it, so their command
	// "ferrite backup" still verifies what it gets.
	VersionKey = fact.Version.Key()

	// CountdownKey is the record with the time at which the cluster version rises, in RFC 3339.
	CountdownKey = fact.Countdown.Key()
)

// ClusterVersion returns the version that the replica has applied.
func (r *Replica) ClusterVersion() clusterversion.Version {
	record := r.lookup(VersionKey)
	if record == nil {
		return clusterversion.V1
	}
	// A restore gives the cluster a new id. Release 0.4.0 copies the version unread, and the cluster that it has begun knows only version 2.
	if id := r.lookup(ClusterKey); id != nil && id.Created > record.Rev {
		return clusterversion.V2
	}
	value, _ := record.Value.([]byte)
	return DecodeVersion(value)
}

// NewFormats reports whether the log may use entries of format 3, values of format 2 and backups of format 3: from version 2 on.
func (r *Replica) NewFormats() bool { return r.lookup(VersionKey) != nil }

// SetVersion is the transaction that writes a version of 2 or more, if the record still has the revision in cur.
func SetVersion(cur persistence.Record, v clusterversion.Version) persistence.Tx {
	return persistence.Tx{
		If:  []persistence.Cond{{Key: VersionKey, Rev: cur.Rev}},
		Put: []persistence.Put{{Key: VersionKey, Value: EncodeVersion(v)}},
	}
}

// SwitchFormats is the transaction that takes a log from version 1 to 2. A conflict means that it has left version 1 already.
func SwitchFormats() persistence.Tx { return SetVersion(persistence.Record{}, clusterversion.V2) }

// EncodeVersion returns the value of VersionKey for a version of 2 or more.
func EncodeVersion(v clusterversion.Version) []byte {
	if v == clusterversion.V2 {
		return []byte{entryVersionLarge}
	}
	return []byte{entryVersionLarge, byte(v)}
}

// DecodeVersion is the inverse of EncodeVersion.
func DecodeVersion(value []byte) clusterversion.Version {
	if len(value) < 2 {
		return clusterversion.V2
	}
	return clusterversion.Version(value[1])
}

// Formats returns the newest format versions (L1) of log entries, records and their values, and backups.
func Formats() map[string]int {
	return map[string]int{"log": entryVersion, "record": recordVersion, "value": valueVersion, "backup": backupVersion}
}
