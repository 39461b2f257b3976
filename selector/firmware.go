// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"ferrite/internal/fwversion"
	"ferrite/node"
)

// firmwareReading is what a term finds in the versions of a node's component, or of all its network adapters.
type firmwareReading struct {
	found        bool // a version fits the term, with != read as =
	versions     int
	incomparable int    // versions that can be compared with none of the term's
	example      string // the last of those
}

// satisfies reports whether the term holds. A version that cannot be compared is not known to differ either.
func (r firmwareReading) satisfies(t *term) bool {
	if t.excludes() {
		return !r.found && (r.versions == 0 || r.incomparable < r.versions)
	}
	return r.found
}

// undecided reports whether the term might hold if all versions could be compared.
func (r firmwareReading) undecided(t *term) bool {
	return r.incomparable > 0 && !r.found && !r.satisfies(t)
}

func (t *term) readFirmware(n *node.Node) (r firmwareReading) {
	for _, f := range n.Summary().Firmware {
		if f.Component != t.component && (t.component != node.AnyNIC || !node.IsNIC(f.Component)) {
			continue
		}
		fits, decided := t.testVersion(f.Version)
		r.found = r.found || fits
		if r.versions++; !decided {
			r.incomparable, r.example = r.incomparable+1, f.Version
		}
	}
	r.found = r.found || r.versions == 0 && t.equals("")
	return r
}

// testVersion tests one version. Values with a wildcard or without a digit are compared as text.
func (t *term) testVersion(reported string) (fits, decided bool) {
	if t.values == nil {
		order := fwversion.Compare(reported, t.version)
		return order != fwversion.Incomparable && t.accepts(int(order)), order != fwversion.Incomparable
	}
	onlyText := true
	for _, p := range t.values {
		if len(p) > 1 || !fwversion.IsVersion(p[0]) {
			fits = fits || p.matches(reported)
			continue
		}
		order := fwversion.Compare(reported, p[0])
		fits, decided, onlyText = fits || order == fwversion.Equal, decided || order != fwversion.Incomparable, false
	}
	return fits, fits || decided || onlyText
}
