// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"context"

	"ferrite/sim/redfish"
)

// byRedfish reports whether machine i is enrolled as a redfish node: the last five of each rack are, one of each vendor.
// Large demos stop at a thousand, because this process holds both ends of each connection.
func byRedfish(i int) bool { return i < 4000 && i%rackSize >= rackSize-len(redfish.Vendors()) }

func (d *demo) startRedfish(ctx context.Context) (err error) {
	if d.redfish, err = redfish.New(redfish.Config{Listen: ":0"}, d.fleet); err == nil {
		d.simEnded.Go(func() { d.failed <- d.redfish.Run(ctx) })
	}
	return err
}

// sessions counts the BMC sessions of both protocols.
func (d *demo) sessions() int {
	n := d.fleet.Sessions()
	for i := 0; d.redfish != nil && i < d.fleet.Len(); i++ {
		n += d.redfish.BMC(i).Stats().Sessions
	}
	return n
}
