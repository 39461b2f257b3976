// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"

	"ferrite/node"
)

// reattach unbinds the VIFs of a running instance and binds them again, so that Neutron configures its switch ports anew.
func (j *job) reattach(ctx context.Context) error {
	switch {
	case j.node.ProvisionState != node.Servicing: // a runbook or a template has named it
		return &node.Error{Op: node.StepReattach, Node: j.node.UUID, Kind: node.Unsupported, Text: "network." + node.StepReattach + " is only a service step"}
	case !j.node.SkipsRamdisk(): // the agent must stay out of the tenant's networks, and the service ends with new bindings anyway
		return nil
	}
	if err := j.checkReattach(ctx); err != nil {
		return &node.Error{Op: node.StepReattach, Node: j.node.UUID, Kind: node.Unsupported, Text: "no binding was changed", Err: err}
	}
	for _, at := range j.vifs {
		if err := j.unbind(ctx, at, nil); err != nil {
			return err
		}
	}
	return j.bindVIFs(ctx, false)
}

// checkReattach says why a VIF could not be bound again, while the instance still has its networks.
func (j *job) checkReattach(ctx context.Context) error {
	if err := j.checkNode(j.node, j.records); err != nil {
		return err
	}
	for _, at := range j.vifs {
		p, err := j.port(ctx, at.vif)
		if err == nil {
			err = p.checkFree(j.node)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
