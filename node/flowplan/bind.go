// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"cmp"
	"fmt"
	"slices"

	"ferrite/node"
	"ferrite/node/internal/stake"
	"ferrite/node/rootdevice"
)

// Fleet finds what other nodes know of a disk.
type Fleet = stake.Fleet

// Listing is what is known of a machine's disks just before a step is sent.
type Listing struct {
	Inventory      []any // of a node without a record of its disks; nil = there is none
	Present        []any // from the running agent; nil = it cannot list them
	AllowUnmatched bool  // the setting AllowUnmatchedSkips

	Fleet Fleet
	Look  func() rootdevice.Signatures // asks the agent what is on the disks, and keeps the answer; nil = it cannot be asked
}

// binder holds one step to the record of its node's disks.
type binder struct {
	listing Listing
	disks   *stake.Disks
	asked   *node.Node            // as it is stored
	n       *node.Node            // as the agent gets it
	skip    rootdevice.Protection // of n, against the present disks
}

func newBinder(n *node.Node, l Listing) *binder {
	return &binder{listing: l, disks: stake.RecallDisks(n, l.Inventory), asked: n, n: n.Clone()}
}

// protect holds the skip list of some properties against the listing.
func (b *binder) protect(properties map[string]any) {
	b.n.Properties = properties
	b.skip = rootdevice.Protect(properties, b.disks.Listed, b.disks.Departed()...)
}

// Bind returns the node as the agent must get it, so that a step changes the intended disks, whatever they are called in
// this boot (D2). It refuses a step that would destroy somebody's data, or defeat a protection. It does no IO itself.
func Bind(st node.StepSpec, n *node.Node, l Listing) (*node.Node, error) {
	b := newBinder(n, l)
	p := &planner{n: b.n, policy: &node.Policy{AllowUnmatchedSkips: l.AllowUnmatched}}
	b.listing.AllowUnmatched = p.allowsUnmatched()

	listed := b.disks.Renew(l.Present)
	if !listed {
		b.disks.Assume()
	}
	followed, err := b.disks.Properties()
	b.protect(followed)
	if err != nil {
		return nil, b.stop("Name the disk by its serial number", "%s", err)
	}

	flow := &Flow{OnDisks: p.diskSteps(st, true)}
	p.checkProtection(flow, b.skip)
	if len(p.problems) > 0 {
		return nil, node.Refuse("RunStep", n, node.Invalid, "%s", p.problems[0].Reason)
	}
	if !listed || !flow.Does(node.WritesRootDisk) {
		b.n.InstanceInfo = n.BoundInstanceInfo()
	}
	if !listed {
		return b.n, nil
	}

	for _, work := range flow.OnDisks {
		if err := b.bind(work); err != nil {
			return nil, err
		}
	}
	return b.n, nil
}

func (b *binder) bind(st DiskStep) error {
	switch st.Work {
	case node.WritesRootDisk:
		return b.bindRoot()
	case node.ErasesDisks:
		return cmp.Or(b.checkAnyDisk(), b.checkNames(), b.coverArrays(), b.checkOwn(func(k int) bool { return !b.skip.Spared[k] }))
	case node.OverwritesDisks:
		return b.checkOwn(func(int) bool { return true })
	case node.BuildsArrays:
		members := rootdevice.ArrayMembers(st.RAID, b.skip.Disks)
		return cmp.Or(b.checkMembers(st.RAID, members), b.checkOwn(func(k int) bool { return members[k] }))
	default:
		return nil
	}
}

// stop returns the refusal of the step, with the way to go on and the agent's disks.
func (b *binder) stop(advice, format string, args ...any) error {
	return node.Refuse("RunStep", b.asked, node.Invalid,
		"the step was not begun, because %s. %s; then repeat the request. The agent lists %s",
		fmt.Sprintf(format, args...), advice, cmp.Or(b.skip.Labels(), "no disk"))
}

// checkAnyDisk refuses an erasure that would succeed only because the agent sees none of the machine's disks (D5).
func (b *binder) checkAnyDisk() error {
	awaited := b.disks.Awaited()
	builtIn := func(d *stake.Disk) bool { return !d.OnUSB() }
	if len(awaited) == 0 || slices.ContainsFunc(b.disks.Present(), builtIn) {
		return nil
	}
	return b.stop("Check the controller and the ramdisk's drivers, or fit a disk. If the machine is meant to have none, "+
		"set driver_info."+node.RemovedDiskKey+" to true", "the machine's disks are missing, such as %s", awaited[0].Label())
}

// checkNames refuses an erasure while a device name in the skip list stands for two disks. One of them would keep a tenant's data.
func (b *binder) checkNames() error {
	if one, other := b.disks.Namesakes(); one != nil {
		return b.stop("Name the disk that is to be kept by its serial number",
			"a device name in properties.%s has meant both %s and %s", rootdevice.SkipKey, one.Label(), other.Label())
	}
	return nil
}

// checkOwn refuses to destroy a disk that is, or may be, another machine's (D4).
func (b *binder) checkOwn(destroyed func(place int) bool) error {
	for _, disk := range b.disks.Present() {
		if !destroyed(disk.Place) {
			continue
		}
		if err := b.refusal(disk, b.disks.Judge(disk, b.listing.Fleet)); err != nil {
			return err
		}
	}
	return nil
}

func (b *binder) refusal(disk *stake.Disk, v stake.Verdict) error {
	const spare = "Take it from this machine, or add it to this node's properties." + rootdevice.SkipKey
	switch v.Row {
	case stake.Taken:
		id := disk.ID()
		release := fmt.Sprintf(". Only if that node has given up the disk and its data, set its driver_info.%s to %q, "+
			"and take the disk off its own list", node.RemovedDiskKey, id)
		err := b.stop(spare+release, "the disk %s also belongs to %s, which is in use", disk.Label(), b.asked.Mention(v.Holder))
		return &node.TakenDiskError{Disk: node.TakenDisk{ID: id, Holder: v.Holder.UUID}, Err: err}
	case stake.Unknown:
		return b.stop(spare+". If nobody needs its data, inspect the node with the agent",
			"the remote disk %s is not in the inventory, and may be another machine's", disk.Label())
	default:
		return nil
	}
}

// checkMembers refuses to build arrays on a disk that the plan has called spared. An erased disk needs no sparing, and on
// a free machine, disks of one size are as good as each other.
func (b *binder) checkMembers(config map[string]any, members []bool) error {
	present := b.disks.Present()
	var planned []*stake.Disk
	for k, member := range b.disks.ArrayMembers(config) {
		if member {
			planned = append(planned, present[k])
		}
	}
	if planned == nil { // the plan has called all disks at risk
		return nil
	}

	for _, disk := range present {
		if !members[disk.Place] || disk.Content == node.DiskErased || disk.Content == node.DiskAdded {
			continue
		}
		fits := func(d *stake.Disk) bool {
			return rootdevice.Same(d.Listed, disk.Listed) || !stake.Reinstalls(b.asked) && d.Size == disk.Size
		}
		if !slices.ContainsFunc(planned, fits) {
			return b.stop("Name the physical_disks of the RAID configuration by their serial numbers",
				"it would build an array on %s, which the plan has spared", disk.Label())
		}
	}
	return nil
}
