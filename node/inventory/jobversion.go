// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import "strings"

// versionTerm follows the field terms in the stored selector of a firmware job with a wanted version. Runners, also those of release
// 0.4.0, know by it that they must skip and verify nodes, so the text must stay as it is.
const versionTerm = "\nfirmware_version=needs_newer_conductor"

// WantVersion marks a job whose body has a wanted version.
func (s *JobSpec) WantVersion() {
	if s.WantsVersion() {
		return
	}
	selector, counted := strings.CutSuffix(s.Selector, countedTerm)
	if s.Selector = selector + versionTerm; counted {
		s.Selector += countedTerm
	}
}

// WantsVersion reports whether the job has that mark.
func (s *JobSpec) WantsVersion() bool {
	return strings.HasSuffix(strings.TrimSuffix(s.Selector, countedTerm), versionTerm)
}
