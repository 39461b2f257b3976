// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import "ferrite/persistence"

// FormatsKey is the record that lets the log use entries of format 3, values of format 2 and backups of format 3 (L1). It is written once
// every member knows them, and is never deleted. Its own value has format 2, so that older versions refuse every folder, log entry and
// backup that holds it.
var FormatsKey = persistence.Key{Kind: persistence.KindSetting, ID: "formats"}

// NewFormats reports whether the replica has the record FormatsKey.
func (r *Replica) NewFormats() bool { return r.lookup(FormatsKey) != nil }

// SwitchFormats is the transaction that writes that record. A conflict means that it exists already.
func SwitchFormats() persistence.Tx {
	return persistence.Tx{If: []persistence.Cond{{Key: FormatsKey}}, Put: []persistence.Put{{Key: FormatsKey, Value: []byte{entryVersionLarge}}}}
}

// Formats returns the newest format versions (L1) of log entries, records and their values, and backups.
func Formats() map[string]int {
	return map[string]int{"log": entryVersion, "record": recordVersion, "value": valueVersion, "backup": backupVersion}
}
