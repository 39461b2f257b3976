// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"fmt"
	"slices"

	"ferrite/internal/rootdevice"
	"ferrite/node"
)

// Listing is what is known of a machine's disks just before a step is sent.
type Listing struct {
	Inventory      []any // by which the plan was made; nil = there is none
	Present        []any // from the running agent; nil = it cannot list them
	AllowUnmatched bool  // the setting AllowUnmatchedSkips

	// UserOf returns another node in use that has or protects a remote disk; nil = there is none.
	UserOf func(disk map[string]any) *node.Node
}

// binder holds one step to its plan. The plan is not stored: it follows from the inventory, which no request can replace during a flow.
type binder struct {
	rootdevice.Change
	listing Listing
	asked   *node.Node            // as it is stored
	n       *node.Node            // as the agent gets it
	skip    rootdevice.Protection // of n, against the present disks
}

// Bind returns the node as the agent must get it, so that a step changes the disks that the plan has named, whatever they are called in
// this boot (D2). It refuses a step whose disks do not fit the plan, or that would defeat a protection. Bind is pure.
func Bind(st node.StepSpec, n *node.Node, l Listing) (*node.Node, error) {
	b := &binder{listing: l, asked: n, n: n.Clone()}
	b.Earlier, b.Present = rootdevice.AgentDisks(l.Inventory), rootdevice.AgentDisks(l.Present)
	p := &planner{n: b.n, policy: &node.Policy{AllowUnmatchedSkips: l.AllowUnmatched}}
	b.listing.AllowUnmatched = p.allowsUnmatched()
	flow, disks := &Flow{OnDisks: p.diskSteps(st, true)}, l.Inventory
	if b.Present != nil {
		followed, err := b.Follow(n.Properties)
		if err != nil {
			return nil, b.stop("Name the disk by its serial number", "%s", err)
		}
		b.n.Properties, disks = followed, l.Present
	}
	b.skip = rootdevice.Protect(b.n.Properties, disks)
	p.checkProtection(flow, b.skip)
	if len(p.problems) > 0 {
		return nil, node.Refuse("RunStep", n, node.Invalid, "%s", p.problems[0].Reason)
	}
	b.n.InstanceInfo = n.BoundInstanceInfo() // only now, so that a refusal does not take these hints for the operator's
	if b.Present == nil {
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
		if err := b.coverArrays(); err != nil {
			return err
		}
		return b.checkRemote(func(k int) bool { return !b.skip.Spared[k] })
	case node.OverwritesDisks:
		return b.checkRemote(func(int) bool { return true })
	case node.BuildsArrays:
		members := rootdevice.ArrayMembers(st.RAID, b.Present)
		if err := b.checkMembers(st.RAID, members); err != nil {
			return err
		}
		return b.checkRemote(func(k int) bool { return members[k] })
	default:
		return nil
	}
}

// stop returns the refusal of the step, with the way to go on and both lists of disks.
func (b *binder) stop(advice, format string, args ...any) error {
	return node.Refuse("RunStep", b.asked, node.Invalid, "the step was not begun, because %s. %s; then repeat the request. %s",
		fmt.Sprintf(format, args...), advice, b.Change)
}

// checkRemote refuses to destroy a volume of a SAN that is another machine's, or that the plan could not name (D4). A local disk needs
// no such check: it is in one machine, so an inventory of another that still lists it is out of date.
func (b *binder) checkRemote(destroyed func(k int) bool) error {
	for k, disk := range b.Present {
		if !destroyed(k) || !rootdevice.Remote(disk) {
			continue
		}
		if err := b.checkUnused(disk); err != nil {
			return err
		}
		recognizable := rootdevice.Identity(disk, b.Present) != nil
		if b.Earlier != nil && recognizable && b.Before(disk) == nil {
			return b.stop("Unmap it or add it to properties."+rootdevice.SkipKey+", or inspect the node if it is to be erased",
				"the remote disk %s is not in the inventory, so the plan has not named it", rootdevice.Label(disk))
		}
	}
	return nil
}

func (b *binder) checkUnused(disk map[string]any) error {
	if !rootdevice.Remote(disk) {
		return nil
	}
	user := b.listing.UserOf(disk)
	if user == nil {
		return nil
	}
	return b.stop("Unmap it from this machine, or add it to this node's properties."+rootdevice.SkipKey,
		"the remote disk %s also belongs to %s, which is in use", rootdevice.Label(disk), b.asked.Mention(user))
}

// checkMembers refuses to build arrays on a disk that the plan has called spared. On a free machine, disks of one size are as good as
// each other.
func (b *binder) checkMembers(config map[string]any, members []bool) error {
	var planned []map[string]any
	for k, member := range rootdevice.ArrayMembers(config, b.Earlier) {
		if member {
			planned = append(planned, b.Earlier[k])
		}
	}
	if planned == nil { // the plan has called all disks at risk
		return nil
	}
	for k, disk := range b.Present {
		before := b.Before(disk)
		if !members[k] || before == nil {
			continue
		}
		fits := func(d map[string]any) bool {
			return rootdevice.Same(d, before) || !b.reinstalls() && rootdevice.Size(d) == rootdevice.Size(before)
		}
		if !slices.ContainsFunc(planned, fits) {
			return b.stop("Name the physical_disks of the RAID configuration by their serial numbers",
				"it would build an array on %s, which the plan has spared", rootdevice.Label(disk))
		}
	}
	return nil
}

// reinstalls reports whether the machine's disks hold a tenant's data. 0.4.0 drops Node.Reinstalls, but keeps the verb.
func (b *binder) reinstalls() bool {
	flow := b.asked.FlowUnderWay()
	return b.asked.Deployed() || flow != nil && flow.Verb == node.VerbRebuild
}
