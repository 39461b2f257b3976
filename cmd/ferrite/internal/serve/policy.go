// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package serve

import (
	"log/slog"
	"slices"

	"ferrite/cmd/ferrite/internal/settings"
	"ferrite/httpapi/policy"
	"ferrite/internal/config"
)

// logPolicy says which policy files apply, and what does not work in them.
func logPolicy(log *slog.Logger, s *config.Config, files policy.Files) {
	if !files.Empty() {
		log.Info("the site's policy applies", "files", files.Paths, "rules", len(files.Entries), "digest", files.Digest())
	}
	for _, what := range slices.Concat(settings.PolicyFindings(s)) {
		log.Warn(what)
	}
}
