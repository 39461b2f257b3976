// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"io"
	"log/slog"

	"ferrite/persistence/archive"
)

// clusterID is the setting that message ids are made from (N2): see identity.
const clusterID = "cluster_id"

// Restore makes the data folder of a conductor of that name from a backup (L5). The cluster gets a new id, so that its message ids
// cannot collide with those of the original cluster, which may have kept running. The first key seals what is restored; all open the
// backup.
func Restore(from io.ReadSeeker, dir, name string, keys [][]byte, log *slog.Logger, progress func(round, done, about int)) (*archive.Restored, error) {
	return RestoreWith(from, archive.RestoreConfig{Dir: dir, Name: name, Keys: keys, Logger: log, Progress: progress})
}
