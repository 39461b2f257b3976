// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"ferrite/node"
)

// A node from a backup knows of no port that was attached or detached since (L6). A flow would unbind the one and bind the other, so the
// first flow compares the VIFs with Neutron before it does either.

// rebinds are the steps that make Neutron follow the node's VIFs.
var rebinds = []string{partRamdisk, partTenant, partRelease, node.StepReattach}

// afterComparing returns a step that begins with that comparison, if it is due.
func afterComparing(name string, step func(*job, context.Context) error) func(*job, context.Context) error {
	return func(j *job, ctx context.Context) error {
		binds := slices.Contains(rebinds, name)
		if due := binds || name == partFind; !due || j.node.DriverInternalInfo[node.RestoredAtKey] == nil {
			return step(j, ctx)
		}

		if err := j.compareVIFs(ctx, name == partRelease); err != nil {
			return err
		}
		err := step(j, ctx)
		if err == nil && binds {
			j.learned = cmp.Or(j.learned, &node.Learned{})
			j.learned.Internal = node.With(j.learned.Internal, node.RestoredAtKey, nil)
		}
		return err
	}
}

// compareVIFs returns the first difference. A teardown releases all ports anyway, so only that of another server stops it.
func (j *job) compareVIFs(ctx context.Context, tearsDown bool) error {
	ports, err := j.portsOfNode(ctx)
	if err != nil {
		return err
	}
	for _, p := range ports {
		ofOtherServer := p.DeviceID != "" && p.DeviceID != j.node.InstanceUUID
		if stops := ofOtherServer || !tearsDown; stops && j.isStray(p) && p.bound() {
			return j.outdated("Neutron port %s is bound to the machine, but is no VIF of the node. "+
				"If the machine uses it, attach it to the node; otherwise unbind or delete it in Neutron", p.ID)
		}
	}
	if tearsDown {
		return nil
	}

	for _, at := range j.vifs {
		p, err := j.port(ctx, at.vif)
		if err != nil {
			return err
		}
		if p.Host == "" && !p.hasAddress(at) { // a flow unbinds VIFs too, but only a detach takes their address
			return j.outdated("VIF %s has been detached since. Detach it from the node too, or attach it again", p.ID)
		}
	}
	return nil
}

func (j *job) outdated(difference, id string) error {
	text := "no binding was changed, because the node's record may be outdated, and " + fmt.Sprintf(difference, id) + ". Then repeat the request"
	return &node.Error{Op: "compare VIFs", Node: j.node.UUID, Kind: node.Conflict, Text: text}
}
