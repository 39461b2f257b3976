// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud

import (
	"net/http"
	"time"
)

// rewiring is what ML2 with networking-generic-switch does after it has stored a write. It needs no lock and no caller.
type rewiring struct {
	unplug  Port // as it was bound before; without links there is nothing to do
	plug    Port // likewise, as it is bound now
	created bool // a failed plug deletes the port
}

// rewire configures the switch, and returns the error that replaces the stored write's answer, or the zero answer.
func (c *Cloud) rewire(w rewiring) answer {
	c.fabric.configure(Unplug, w.unplug) // ML2 only logs a failure
	if !c.fabric.configure(Plug, w.plug) {
		if w.created {
			c.DeletePort(w.plug.ID)
		}
		return neutronError(http.StatusInternalServerError, "MechanismDriverError", "update_port_postcommit failed.")
	}
	c.locked(func() {
		if p := c.neutron.ports[w.plug.ID]; p != nil && c.neutron.activeAfter >= 0 {
			time.AfterFunc(c.neutron.activeAfter, func() { c.activate(p, w.plug.binding) })
		}
	})
	return answer{}
}

// activate makes a port ACTIVE, unless its binding has changed.
func (c *Cloud) activate(p *Port, binding int) {
	c.locked(func() {
		if p.binding == binding && p.Status != "ACTIVE" {
			p.Status = "ACTIVE"
			p.Revision++
		}
	})
}

// ifBound returns a copy of a port that is bound, or the zero port.
func ifBound(p *Port) Port {
	if p == nil || !p.Bound() {
		return Port{}
	}
	clone := convert[Port](p)
	clone.binding = p.binding
	return clone
}
