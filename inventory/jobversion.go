// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import "strings"

// versionTerm follows the field terms in the stored selector of a firmware job with a wanted version. An older conductor would neither
// skip nodes nor verify them. It keeps the selector, and refuses each node because it cannot parse this term.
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
