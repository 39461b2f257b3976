// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"regexp"
	"slices"
	"sync"

	"ferrite/bmc"
	"ferrite/deploy/agent"
	"ferrite/deploy/instance"
	"ferrite/internal/rootdevice"
	"ferrite/node"
	"ferrite/node/flowplan"
)

// unlisted returns the node and the disks for a command that needs no listing. Only a skip list needs the disks of the inventory.
func (r *runner) unlisted(n *node.Node) (_ *node.Node, disks []any) {
	n = n.Clone()
	n.InstanceInfo = n.BoundInstanceInfo() // the agent installs the boot loader and files on the disk of the last hints that it got
	if rootdevice.HasSkipList(n.Properties) {
		disks = r.cfg.Disks(n.UUID)
	}
	return n, disks
}

// bound returns the node as the agent must get it for a step, and the disks against which its skip list is resolved. It refuses a step
// on another machine, or on other disks than those of the plan (H1).
func (r *runner) bound(ctx context.Context, a *agent.Agent, c bmc.StepCall) (*node.Node, []any, error) {
	if !c.Step.ChoosesDisks() {
		n, disks := r.unlisted(c.Node)
		return n, disks, nil
	}
	seen, _, err := r.recognized(ctx, a, c)
	if err != nil {
		return nil, nil, err
	}
	known := r.knownDisks(c, seen)
	n, err := flowplan.Bind(c.Step, c.Node, known)
	if err != nil {
		return nil, nil, bmc.LastingError{Err: err}
	}
	if known.Present == nil {
		return n, known.Inventory, nil
	}
	return n, known.Present, nil
}

func (r *runner) knownDisks(c bmc.StepCall, seen sighting) flowplan.Listing {
	users := sync.OnceValue(r.cfg.VolumeUsers)
	return flowplan.Listing{
		Inventory: seen.stored.Disks(), Present: seen.present.disks(), AllowUnmatched: c.AllowUnmatchedSkips,
		UserOf: func(disk map[string]any) *node.Node { return users()(c.Node, disk) },
	}
}

// checkRoom repeats the request's check that the image fits, with the disks that the agent has now. The agent would find out only after
// it has wiped the disk.
func (r *runner) checkRoom(ctx context.Context, c bmc.StepCall, seen sighting, offered []node.StepSpec) error {
	steps := c.Node.Intent.Steps
	at := slices.IndexFunc(steps, node.StepSpec.WritesImage)
	if at < 0 || seen.present == nil || r.cfg.Drivers.Of(c.Node, "deploy").Install != nil {
		return nil
	}
	known := r.knownDisks(c, seen)
	if known.Inventory == nil { // nothing has promised room, and a site's own steps may make it
		return nil
	}
	n, refused := flowplan.Bind(steps[at], c.Node, known)
	if refused != nil {
		return nil //nolint:nilerr // the step is judged in its turn, when RAID steps have run
	}
	added := slices.DeleteFunc(slices.Clone(offered), func(st node.StepSpec) bool { return st.Priority <= 0 })
	m := instance.Machine{Node: n, Image: r.examineImage(ctx, c.Node), Steps: slices.Concat(steps, added), Disks: known.Present, DisksArePresent: true}
	if err := checkImage(m); err != nil {
		return bmc.LastingError{Err: err}
	}
	return nil
}

// writtenDevice captures the device in the result of write_image and execute_bootc_install.
var writtenDevice = regexp.MustCompile(`written to device (/dev/[\w-]+)`)

// written records what a successful step has written: the sizes of partitions, and the disk (D3). It goes by the agent's own word, since
// a site's ramdisk may choose the disk in its own way. What is not known replaces the record of the last image all the same.
func (r *runner) written(ctx context.Context, a *agent.Agent, n *node.Node, c agent.Command) *node.Learned {
	var deployed map[string]any
	if l, err := readLayout(n); err == nil && c.Step.Name == "write_image" && instance.HasPartitionImage(n) {
		deployed = l.sizes()
	}
	present := r.sightings.take(n.UUID, c.ID)
	if present == nil {
		present = lastListing(ctx, a)
	}
	if disk, known := writtenDisk(present, c); known {
		deployed = disk.AddTo(deployed, n)
	}
	if deployed == nil {
		return &node.Learned{Internal: map[string]any{node.DeployedKey: nil}}
	}
	return &node.Learned{Internal: map[string]any{node.DeployedKey: deployed}}
}

func writtenDisk(present listing, c agent.Command) (_ node.WrittenDisk, known bool) {
	device := writtenDevice.FindSubmatch(c.Result)
	if device == nil {
		return node.WrittenDisk{}, false
	}
	disks := rootdevice.AgentDisks(present.disks())
	at := slices.IndexFunc(disks, func(d map[string]any) bool { return rootdevice.Name(d) == string(device[1]) })
	if at < 0 {
		return node.WrittenDisk{}, false
	}
	disk := node.WrittenDisk{Identity: rootdevice.Identity(disks[at], disks), Hints: rootdevice.HintsFor(disks[at], disks)}
	return disk, disk.Identity != nil && disk.Hints != nil
}
