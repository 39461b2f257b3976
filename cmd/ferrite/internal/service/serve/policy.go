// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package serve

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"ferrite/cluster/conductor"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/httpapi/policy"
	"ferrite/internal/config"
)

// logPolicy says which policy files apply, and what does not work in them.
func logPolicy(log *slog.Logger, s *config.Config, files policy.Files) {
	if !files.Empty() || len(files.Paths) > 0 {
		log.Info("the site's policy applies", "files", files.Paths, "rules", len(files.Entries), "digest", files.Digest())
	}
	for _, what := range slices.Concat(settings.PolicyFindings(s)) {
		log.Warn(what)
	}
}

// takeWithPolicy hands a reload to the conductor. The old policy stays if a broken link would take rules away, or more rules are faulty.
func (r *reloader) takeWithPolicy(s *config.Config, cfg conductor.Config) error {
	if s.String("auth_strategy") != r.started.String("auth_strategy") { // the conductor keeps its rules until the restart
		return r.take(cfg)
	}

	files := cfg.Keystone.PolicyFiles
	gone := slices.DeleteFunc(slices.Clone(r.policy.Paths), func(path string) bool { return slices.Contains(files.Paths, path) })
	links := s.DanglingPolicy()
	if len(gone) > 0 && len(links) > 0 {
		return r.takeWithOldPolicy(cfg, fmt.Errorf("%s is a link that leads nowhere, and rules of the policy would be lost: correct or remove it", links[0]))
	}

	flaws := seriousFindings(files)
	if len(flaws) > len(seriousFindings(r.policy)) { // a conductor starts with such rules, so old ones must not block each reload
		return r.takeWithOldPolicy(cfg, errors.Join(flaws...))
	}

	if err := r.take(cfg); err != nil {
		return err
	}

	r.policy = files
	if len(gone) > 0 {
		r.log.Warn("reload: the rules of some policy files no longer apply", "files", gone)
	}
	logPolicy(r.log, s, files)
	return nil
}

// takeWithOldPolicy applies the other settings, as releases before 0.7.0 did beside such files.
func (r *reloader) takeWithOldPolicy(cfg conductor.Config, cause error) error {
	cfg.Keystone.PolicyFiles = r.policy
	if err := r.take(cfg); err != nil {
		return err
	}

	r.log.Warn("reload: the old policy stays in force; correct its files, and reload again", "error", cause)
	return nil
}

func seriousFindings(files policy.Files) (flaws []error) {
	for _, f := range files.Findings() {
		if f.Serious {
			flaws = append(flaws, errors.New(f.Text))
		}
	}
	return flaws
}
