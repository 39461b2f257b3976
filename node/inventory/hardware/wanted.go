// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"fmt"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/fwversion"
)

// Version returns the version that the image holds, as the user has stated it; "" = it is not known.
func (u Update) Version() string {
	version, _ := u["version"].(string)
	return version
}

func (u Update) component() string {
	name, _ := u["component"].(string)
	return strings.TrimSpace(name)
}

func (u Update) checkVersion() error {
	v := u.Version()
	valid := fwversion.IsVersion(v) && len(v) <= maxText && !strings.Contains(v, "*")
	if u["version"] != nil && !valid {
		return fmt.Errorf("wanted one version like 2.10.1, of at most %d bytes", maxText)
	}
	return nil
}

// running returns what is known of the update's component on a node. A version that the last reading did not show is unknown.
func (u Update) running(n *node.Node) node.Component {
	c, _ := n.Summary().Component(u.component())
	if c.Stale || !fwversion.IsVersion(c.Version) {
		c.Version = ""
	}
	return c
}

func (u Update) is(version string) bool {
	return fwversion.Compare(version, u.Version()) == fwversion.Equal
}

// Installed reports whether a node runs the wanted version, and has no other one waiting to replace it. A job skips such a node.
func (u Update) Installed(n *node.Node) bool {
	c := u.running(n)
	return u.is(c.Version) && (c.Pending == "" || u.is(c.Pending))
}

// incomparable says why neither the need for the update nor its result could be judged; "" = they can.
func (u Update) incomparable(n *node.Node) string {
	reported := u.running(n).Version
	if u.Version() == "" || reported == "" || fwversion.Compare(reported, u.Version()) != fwversion.Incomparable {
		return ""
	}
	return fmt.Sprintf("its version %q cannot be compared with %q; write the wanted version as the BMC does, or leave it out", reported, u.Version())
}

// Verify returns an error unless a node has reported the wanted version after its update.
func (u Update) Verify(n *node.Node) error {
	switch reported := u.running(n).Version; {
	case u.Version() == "" || u.is(reported):
		return nil
	case reported == "":
		return fmt.Errorf(`the update has ended, but the version of %s is not known: wanted %q; run "ferrite node firmware --refresh"`, u.component(), u.Version())
	default:
		return fmt.Errorf("the update has ended, but %s has version %q: wanted %q; check that the image holds that version", u.component(), reported, u.Version())
	}
}
