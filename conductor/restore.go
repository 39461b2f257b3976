// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"io"

	"github.com/google/uuid"

	"ferrite/persistence/archive"
)

// RestoreWith is Restore with all options. It sets cfg.Settings itself.
func RestoreWith(from io.ReadSeeker, cfg archive.RestoreConfig) (*archive.Restored, error) {
	cfg.Settings = map[string][]byte{clusterID: []byte(uuid.NewString())}
	return archive.Restore(from, cfg)
}
