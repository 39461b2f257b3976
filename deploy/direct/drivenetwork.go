// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"fmt"
	"time"

	"ferrite/bmc"
	"ferrite/deploy/configdrive"
	"ferrite/node"
)

// networkKept is how long a step's network data is kept. A step starts again when its permit is renewed, so without this a slow Neutron
// would use up every permit.
const networkKept = time.Minute

// withDriveNetwork returns the call's node with the network driver's addresses in a config drive that has no network data. Nova makes such
// drives for routed networks. The stored drive stays as it was given.
func (r *runner) withDriveNetwork(ctx context.Context, c bmc.StepCall) (*node.Node, error) {
	n := c.Node
	mayWriteDrive := c.Step.WritesImage() || r.cfg.Drivers.Of(n, "deploy").Install != nil
	repairs := !r.cfg.KeepDrives && r.cfg.Drivers.Of(n, "network").Addresses
	if !repairs || !mayWriteDrive || n.InstanceInfo["configdrive"] == nil {
		return n, nil
	}
	drive, err := configdrive.WithNetwork(n.InstanceInfo["configdrive"], func() (map[string]any, error) {
		if kept, ok := r.networks.Load(c.Run); ok {
			return kept.(map[string]any), nil
		}
		data, err := r.cfg.InstanceNetwork(ctx, n)
		if err == nil {
			r.networks.Store(c.Run, data)
			time.AfterFunc(networkKept, func() { r.networks.Delete(c.Run) })
		}
		return data, err
	})
	if err != nil {
		return nil, bmc.LastingError{Err: fmt.Errorf("the config drive has no network data, and none could be made: %w; deploy again, or set disable_configdrive_check", err)}
	}
	return n.WithDrive(drive), nil
}
