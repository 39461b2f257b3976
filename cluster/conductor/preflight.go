// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"net/http"

	"ferrite/cluster/conductor/internal/glancesource"
	"ferrite/deploy/preflight"
)

// ImageSource is a further kind of server of disk images, with a URL scheme of its own. The conductors fetch its images by GET requests,
// verify them by the instance's checksum, and serve them to the machines.
type ImageSource interface {
	preflight.Source
	http.RoundTripper
	Scheme() string
}

// preflight wires the checks that a provision request makes at other servers.
func (c *core) preflight(hw *hardware) *preflight.Checker {
	checker := &preflight.Checker{Planner: hw, Drivers: hw.driver, Find: c.cfg.Direct.Finder(), Logger: c.log}
	if c.glance != nil {
		checker.Sources = append(checker.Sources, glancesource.Source{Client: c.glance})
	}
	for _, source := range c.cfg.ImageSources {
		checker.Sources = append(checker.Sources, source)
	}
	return checker
}
