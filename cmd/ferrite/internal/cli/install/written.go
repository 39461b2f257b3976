// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"strings"

	"ferrite/client"
	"ferrite/node"
	"ferrite/node/rootdevice"
)

// AwaitActive waits for the end of a deployment, and corrects the root disk of its plan.
func AwaitActive(ctx context.Context, api *client.Client, name string, planned *client.Deployed) (*client.Node, error) {
	n, err := api.WaitProvision(ctx, name, node.Active)
	if err == nil {
		planned.RootDisk = writtenDisk(n, planned.RootDisk)
	}
	return n, err
}

// writtenDisk describes the disk that has got the image. The planned one may have been replaced since it was listed.
func writtenDisk(n *client.Node, planned string) string {
	record := node.Node{DriverInternalInfo: n.DriverInternalInfo}
	written, _ := record.WrittenDisk()
	serial := node.Text(written.Identity["serial"])

	if planned == "" || serial == "" || strings.Contains(planned, " "+serial+")") {
		return planned
	}
	return rootdevice.Label(written.Identity)
}
