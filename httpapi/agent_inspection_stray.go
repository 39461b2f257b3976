// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import "ferrite/node"

// reportStray raises a problem if an unexpected inventory comes from a machine that should run a system of its own. Without a port it is
// an unknown machine to the boot server, and gets the ramdisk while another one is inspected.
func (r *request) reportStray(n *node.Node) {
	runsOwnSystem := n.AwaitsAdoption() || n.ProvisionState == node.Active // in a service or a rescue, an agent is expected
	if !runsOwnSystem {
		return
	}
	log := r.s.cfg.Logger.With("node", n.UUID)
	log.Warn("a machine in use has started the inspection ramdisk, so its own system may be down", "from", r.ctx.RemoteIP().String())
	if r.s.cfg.Problems == nil {
		return
	}
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := r.s.cfg.Problems.Strayed(ctx, n); err != nil {
		log.Warn("the problem of a machine in the inspection ramdisk could not be recorded", "error", err)
	}
}
