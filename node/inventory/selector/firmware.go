// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"slices"

	"ferrite/node"
	"ferrite/node/inventory/fwversion"
)

// firmwareReading is what a term finds in the versions of a node's component, or of all its network adapters.
type firmwareReading struct {
	found        bool // a version fits the term, with != read as =
	lacks        bool // the component is one that only some machines have, and this one lists none
	versions     int
	incomparable int    // versions that can be compared with none of the term's
	example      string // the last of those
}

// satisfies reports whether the term holds. A version that cannot be compared is not known to differ either,
// and neither is that of a GPU in a machine without one.
func (r firmwareReading) satisfies(t *term) bool {
	if t.excludes() {
		mayDiffer := r.versions == 0 && !r.lacks || r.incomparable < r.versions
		return mayDiffer && !r.found
	}
	return r.found
}

// undecided reports whether the term might hold if all versions could be compared.
func (r firmwareReading) undecided(t *term) bool {
	return r.incomparable > 0 && !r.found && !r.satisfies(t)
}

// isComponent reports whether a term may name a component. The letters of a usual one in another order are a typing error.
func isComponent(name string) bool {
	if name == node.AnyNIC || node.IsComponent(name) {
		return true
	}
	sorted := string(slices.Sorted(slices.Values([]byte(name))))
	return node.IsInventoryName(name) && !slices.Contains([]string{"bios", "bcm", "cin"}, sorted)
}

// eachVersion passes on the known versions of a node's component, or of all its network adapters.
func eachVersion(n *node.Node, component string, fn func(version string)) {
	s := n.Summary()
	if component == node.AnyNIC {
		for _, f := range s.Firmware {
			if node.IsNIC(f.Component) {
				fn(f.Version)
			}
		}
	} else if c, _ := s.Component(component); c.Version != "" {
		fn(c.Version)
	}
}

func (t *term) readFirmware(n *node.Node) (r firmwareReading) {
	eachVersion(n, t.component, func(version string) { r.add(t, version) })
	if r.versions == 0 && t.component != node.AnyNIC && node.IsInventoryName(t.component) {
		_, listed := n.Summary().Component(t.component)
		if r.lacks = !listed; listed && !t.equals("") { // the BMC shows a placeholder, like nil
			r.versions, r.incomparable = 1, 1
		}
	}
	r.found = r.found || r.versions == 0 && t.equals("")
	return r
}

func (r *firmwareReading) add(t *term, version string) {
	fits, decided := t.testVersion(version)
	r.found = r.found || fits
	if r.versions++; !decided {
		r.incomparable, r.example = r.incomparable+1, version
	}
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
