// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"regexp"
	"slices"

	"ferrite/bmc"
	"ferrite/deploy/agent"
	"ferrite/deploy/instance"
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/rootdevice"
)

// unlisted returns the node and the disks for a command that needs no listing. Only a skip list needs the disks.
func (r *runner) unlisted(n *node.Node) (_ *node.Node, disks []any) {
	n = n.Clone()
	n.InstanceInfo = n.BoundInstanceInfo() // the agent installs the boot loader and files on the disk of the last hints that it got
	if rootdevice.HasSkipList(n.Properties) {
		disks = r.storedDisks(n)
	}
	return n, disks
}

// boundStep is what the agent must get for a step.
type boundStep struct {
	node  *node.Node
	disks []any         // against which its skip list is resolved
	begun *node.Learned // to be recorded once the step is sent; it may be nil
}

// bound refuses a step on another machine, or on disks with somebody's data (H1).
func (r *runner) bound(ctx context.Context, a *agent.Agent, c bmc.StepCall) (boundStep, error) {
	if !c.Step.ChoosesDisks() {
		n, disks := r.unlisted(c.Node)
		return boundStep{node: n, disks: disks}, nil
	}
	seen, _, err := r.recognized(ctx, a, c)
	if err != nil {
		return boundStep{}, err
	}

	looked := false
	known := r.knownDisks(c, seen)
	known.Fleet = flowplan.Fleet{Users: r.cfg.DiskUsers, Inventory: r.cfg.Disks}
	known.Look = func() rootdevice.Signatures {
		looked = true
		return r.signatures(ctx, a, seen.source)
	}
	n, err := flowplan.Bind(c.Step, c.Node, known)
	if err != nil {
		return boundStep{}, bmc.LastingError{Err: err}
	}

	bound := boundStep{node: n, disks: known.Present}
	if known.Present == nil {
		bound.disks = r.storedDisks(c.Node)
	}
	if looked { // half an image would hide from the next try why this disk was chosen
		root, _ := rootdevice.Choose(known.Present, n.Properties, n.InstanceInfo)
		report := r.diskReport(c.Node, seen.present)
		report.Work = node.WritesRootDisk
		report.Written = rootdevice.Name(root)
		bound.begun = &node.Learned{Disks: report}
	}
	return bound, nil
}

func (r *runner) knownDisks(c bmc.StepCall, seen sighting) flowplan.Listing {
	return flowplan.Listing{Inventory: r.inventoried(c.Node), Present: seen.present.disks(), AllowUnmatched: c.AllowUnmatchedSkips}
}

// inventoried returns the disks of a node's inventory, if it has no record of them.
func (r *runner) inventoried(n *node.Node) []any {
	if n.KnownDisks() != "" {
		return nil
	}
	return r.cfg.Disks(n.UUID)
}

func (r *runner) storedDisks(n *node.Node) []any {
	return flowplan.ForecastDisks(n, r.inventoried(n)).Listed
}

func (r *runner) diskReport(n *node.Node, present listing) *node.DiskReport {
	return &node.DiskReport{Listed: present.disks(), Inventory: r.inventoried(n)}
}

// erased reports the disks that a successful erasure has seen (D5).
func (r *runner) erased(ctx context.Context, a *agent.Agent, n *node.Node, c agent.Command) *node.Learned {
	report := r.diskReport(n, lastListing(ctx, a))
	report.Work = node.ErasesDisks
	report.Erased = erasedDevices(c.Result)
	report.MayKeepData = c.Step.Interface+"."+c.Step.Name == node.FullErasureStep && r.cfg.Erasure.mayKeepData()
	return &node.Learned{Disks: report}
}

// checkReturned stops a deployment by a site's own steps at a disk that has missed its cleaning (D5). A stock step that
// installs the system is judged in its turn.
func (r *runner) checkReturned(c bmc.StepCall, seen sighting) error {
	installs := func(st node.StepSpec) bool { return node.StockSteps[st.Name()] == node.WritesRootDisk }
	if c.Node.ProvisionState != node.Deploying || slices.ContainsFunc(c.Node.Intent.Steps, installs) {
		return nil
	}
	if err := flowplan.CheckReturned(c.Node, r.knownDisks(c, seen)); err != nil {
		return bmc.LastingError{Err: err}
	}
	return nil
}

// checkRoom repeats the request's check that the image fits, with the disks that the agent has now. The agent would find out only after
// it has wiped the disk.
func (r *runner) checkRoom(ctx context.Context, a *agent.Agent, c bmc.StepCall, seen sighting, offered []node.StepSpec) error {
	steps := c.Node.Intent.Steps
	at := slices.IndexFunc(steps, node.StepSpec.WritesImage)
	if at < 0 || seen.present == nil || r.cfg.Drivers.Of(c.Node, "deploy").Install != nil {
		return nil
	}
	known := r.knownDisks(c, seen)
	if known.Inventory == nil && c.Node.InspectionFinishedAt.IsZero() { // nothing has promised room, and a site's own steps may make it
		return nil
	}
	known.Look = func() rootdevice.Signatures { return r.signatures(ctx, a, seen.source) }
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

	report := r.diskReport(n, present)
	report.Work = node.WritesRootDisk
	if device := writtenDevice.FindSubmatch(c.Result); device != nil {
		report.Written = string(device[1])
	}
	if disk, known := writtenDisk(present, report.Written); known {
		deployed = disk.AddTo(deployed, n)
	}

	learned := &node.Learned{Disks: report, Internal: map[string]any{node.DeployedKey: nil}}
	if deployed != nil {
		learned.Internal[node.DeployedKey] = deployed
	}
	return learned
}

func writtenDisk(present listing, device string) (_ node.WrittenDisk, known bool) {
	disks := rootdevice.AgentDisks(present.disks())
	at := slices.IndexFunc(disks, func(d map[string]any) bool { return rootdevice.Name(d) == device })
	if at < 0 {
		return node.WrittenDisk{}, false
	}
	disk := node.WrittenDisk{Identity: rootdevice.Identity(disks[at], disks), Hints: rootdevice.HintsFor(disks[at], disks)}
	return disk, disk.Identity != nil && disk.Hints != nil
}
