// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"ferrite/client"
	"ferrite/node"
	"ferrite/node/rootdevice"
)

// UnnamedDisk describes the root disk where nothing says which that is.
const UnnamedDisk = "the root disk"

// A disk is described as in the conductor's answers and in the states of all releases: by rootdevice.Label.
var serialInLabel = regexp.MustCompile(`^[^;]*[ (]serial ([^;]+)\)$`)

// written returns what tells the disk of the node's image from its others; nil = none is recorded.
func (i *Instance) written() map[string]any {
	record := node.Node{DriverInternalInfo: i.Node.DriverInternalInfo}
	disk, _ := record.WrittenDisk()
	return disk.Identity
}

// hasImageOn goes by the serial number, because names change between boots. The record has none that disks share.
func (i *Instance) hasImageOn(disk string) bool {
	serial := serialInLabel.FindStringSubmatch(disk)
	return serial != nil && strings.EqualFold(serial[1], node.Text(i.written()["serial"]))
}

func (i *Instance) isSameDisk(a, b string) bool {
	bothHaveImage := i.hasImageOn(a) && i.hasImageOn(b)
	return a == b || bothHaveImage
}

// WrittenDisk describes the disk of the node's image. It returns the presumed one unless the node's record contradicts that.
func (i *Instance) WrittenDisk(presumed string) string {
	if i.written()["serial"] == nil || i.hasImageOn(presumed) {
		return presumed
	}
	return rootdevice.Label(i.written())
}

// usualDisk describes the disks that a rebuild without a RootDisk would or may change.
func (a *API) usualDisk(ctx context.Context, i *Instance, r Reinstallation) string {
	if i.Node.Maintenance || i.Node.Protected { // no disk is written, and the dry run says why
		return r.FormerDisk
	}

	image := client.Deployment{Image: r.Image, Checksum: r.Checksum, Format: r.Format, Fresh: true}
	request := client.JobRequest{
		Selector: i.Node.UUID, Verb: "provision", Target: node.VerbRebuild, Args: map[string]any{"deployment": image},
	}
	plan, err := ask(ctx, a, func() (*client.Plan, error) { return a.Client.Plan(ctx, request) })

	var disks []string
	if err == nil && len(plan.Groups) > 0 {
		for _, d := range plan.Groups[0].Disks {
			if d.Fate != client.DiskSpared {
				disks = append(disks, rootdevice.Label(map[string]any{
					"name": d.Name, "size": d.SizeBytes, "tran": d.Transport, "model": d.Model, "serial": d.Serial,
				}))
			}
		}
	}

	hints, _ := rootdevice.HintsInForce(i.Node.Properties, i.Node.InstanceInfo).(map[string]any)
	serial, _ := hints["serial"].(string)
	switch {
	case disks != nil:
		return strings.Join(disks, "; ")
	case serial != "":
		return "the disk of root_device (serial " + serial + ")"
	case hints != nil:
		return fmt.Sprint("the disk of root_device ", hints)
	default:
		return UnnamedDisk
	}
}
