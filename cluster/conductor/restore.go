// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"io"

	"github.com/google/uuid"

	"ferrite/persistence/archive"
	"ferrite/persistence/fact"
)

// RestoreWith makes the data folder of a conductor from a backup (L5). It sets cfg.Settings itself: the cluster gets a new id, so that its
// message ids cannot collide with those of the original cluster, which may have kept running.
func RestoreWith(from io.ReadSeeker, cfg archive.RestoreConfig) (*archive.Restored, error) {
	cfg.Settings = map[string][]byte{fact.ClusterID.Key().ID: []byte(uuid.NewString())}
	return archive.Restore(from, cfg)
}
