// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"strings"

	"ferrite/cluster/conductor"
	"ferrite/httpapi/policy"
	"ferrite/internal/config"
)

func obeysPolicyFiles(s *config.Config) bool { return s.String("auth_strategy") == "keystone" }

// policyFileSettings reads the files of oslo.policy.
func policyFileSettings(s *config.Config, c *conductor.Config) (err error) {
	if obeysPolicyFiles(s) {
		c.Keystone.PolicyFiles, err = readPolicyFiles(s)
	}
	return err
}

func readPolicyFiles(s *config.Config) (f policy.Files, err error) {
	f.OldDefaults = !s.Bool("oslo_policy.enforce_new_defaults")
	f.AnyScope = !s.Bool("oslo_policy.enforce_scope")
	f.Paths, err = s.PolicyFiles()
	if err != nil {
		return f, err
	}

	f.Entries, err = conductor.ReadPolicyFiles(f.Paths)
	return f, err
}

// PolicyFindings returns what does not work as the policy files have it. Failures fail the check, but a conductor starts with them.
// A file that cannot be read is an error of Conductor.
func PolicyFindings(s *config.Config) (failures, warnings []string) {
	files, err := readPolicyFiles(s)
	if err != nil {
		return nil, nil
	}
	if !obeysPolicyFiles(s) {
		if len(files.Entries) > 0 {
			warnings = []string{strings.Join(files.Paths, ", ") + ": as in Ironic, policy files apply only with auth_strategy keystone"}
		}
		return nil, warnings
	}

	failures, warnings = s.UnreadPolicy()
	for _, f := range files.Findings() {
		if f.Serious {
			failures = append(failures, f.Text)
		} else {
			warnings = append(warnings, f.Text)
		}
	}
	return failures, warnings
}
