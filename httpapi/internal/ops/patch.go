// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"context"
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"time"

	"ferrite/httpapi/internal/ops/driverswitch"
	"ferrite/httpapi/internal/ops/quota"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// Patch is a change of a node's fields.
type Patch struct {
	Ops             []wire.Op
	Base            node.Precondition // an update names the version that it is made from, so conductors of every release enforce it
	ResetInterfaces bool
	enrolls         bool
}

// PatchNode applies a patch to the node that find returns. path is that of the request.
func (c Caller) PatchNode(ctx context.Context, path string, find func() (*node.Node, error), q Patch) (*node.Node, error) {
	c.Meta.If = node.Precondition{}
	return Patched(c, path, func() (*node.Node, error) {
		n, err := find()
		if err != nil {
			return nil, err
		}
		if err := q.Base.Check("PATCH", n.Outer); err != nil {
			return nil, err
		}
		return c.update(ctx, n, q)
	})
}

// patchTries bounds the attempts of a PATCH when the resource changes between read and write.
const patchTries = 5

// firstPatchPause bounds the random pause before the second try. It triples with each try, so the pauses add up to 2 s at most.
const firstPatchPause = 50 * time.Millisecond

// patchQueueWait bounds the wait for a turn, so that the timeouts of requests to an unreachable owner do not add up.
const patchQueueWait = 2 * time.Second

// Patched runs attempt, a read-modify-write, and retries it after a concurrent write. The requests for one path take turns: side by side
// they would all read the same version, and all but one would have to try again. The queue only saves that work: the owner's version
// check is what keeps writes apart.
func Patched[T any](c Caller, path string, attempt func() (T, error)) (T, error) {
	leave, waited := c.patches.Enter(path, patchQueueWait)
	defer leave()
	if waited {
		if err := c.refresh(); err != nil {
			return *new(T), err
		}
	}
	for try, pause := 1, firstPatchPause; ; try, pause = try+1, 3*pause {
		done, err := attempt()
		if kindOf(err) != node.Stale || try == patchTries {
			return done, err
		}
		time.Sleep(pause - rand.N(pause*9/10)) // jitter keeps competing writers apart
		if err := c.refresh(); err != nil {
			return done, err
		}
	}
}

// update applies a patch to n and hands the result to its owner.
func (c Caller) update(ctx context.Context, n *node.Node, q Patch) (*node.Node, error) {
	if err := c.AuthorizePatch(n, q.Ops); err != nil {
		return nil, err
	}
	edited, err := c.withEditedDrive(n, q.Ops)
	if err != nil {
		return nil, err
	}
	m, err := wire.PatchNode(edited, q.Ops, c.Meta.Minor)
	if err != nil {
		return nil, err
	}
	m.ResetInterfaces = q.ResetInterfaces
	m.Enrolls = q.enrolls
	if slices.Contains(m.Changed, "maintenance") && !m.Want.Maintenance {
		only, err := c.selectedReasons(n)
		if err != nil {
			return nil, err
		}
		m.Only = n.OwnFirst(only, c.Author())
	}
	m, err = c.switchDriver(n, m)
	if err != nil {
		return nil, err
	}
	m.Want = c.keepEqualDrive(n, m.Want)
	if slices.Contains(m.Changed, "driver_info") {
		if err := c.GuardBMCAddress(n.DriverInfo, m.Want.DriverInfo); err != nil {
			return nil, err
		}
	}
	if err := c.GuardNodeURLs(n, m.Want); err != nil {
		return nil, err
	}

	release, err := c.Reserve(n, func() int { return quota.Growth(n, m.Want) })
	if err != nil {
		return nil, err
	}
	defer release()

	check := node.Node{UUID: n.UUID}
	for _, f := range m.Changed {
		switch f {
		case "chassis_uuid":
			check.ChassisUUID = m.Want.ChassisUUID
		case "parent_node":
			if m.Want.ParentNode != n.ParentNode {
				check.ParentNode = m.Want.ParentNode
			}
		}
	}
	if err := c.Resolve(&check); err != nil {
		return nil, err
	}
	if check.ParentNode != "" {
		m.Want.ParentNode = check.ParentNode
	}
	if check.ChassisUUID != "" {
		m.Want.ChassisUUID = check.ChassisUUID
	}
	return Ask[*node.Node](ctx, c, n.UUID, m)
}

// switchDriver completes a change of the driver. That writes driver_info, so the caller needs the right to do so.
func (c Caller) switchDriver(n *node.Node, m node.UpdateNode) (node.UpdateNode, error) {
	m, err := driverswitch.Complete(c.Hardware, n, m)
	if err != nil || !m.SwitchesDriver {
		return m, err
	}
	return m, c.AuthorizePatch(n, []wire.Op{{Op: "add", Path: "/driver_info", Parts: []string{"driver_info"}}})
}

// mostAncestors bounds the search for a parent cycle, since one may already exist.
const mostAncestors = 100

// Resolve replaces what a node refers to by UUIDs, and refuses a parent cycle.
func (c Caller) Resolve(n *node.Node) error {
	if n.ChassisUUID != "" {
		chassis, found := persistence.One[inventory.Chassis](c.Store, strings.ToLower(n.ChassisUUID))
		if !found {
			return invalid("Chassis %s could not be found.", n.ChassisUUID)
		}
		n.ChassisUUID = chassis.UUID
	}
	if n.ParentNode == "" {
		return nil
	}

	up := c.Lookup(c.Who, n.ParentNode)
	if up == nil {
		return invalid("Node %s could not be found.", n.ParentNode)
	}
	n.ParentNode = up.UUID
	for steps := 0; up != nil && steps < mostAncestors; steps++ {
		if up.UUID == n.UUID {
			return invalid("Node %s cannot be its own parent, nor that of one of its parents.", n.UUID)
		}
		up, _ = c.Store.Node(up.ParentNode)
	}
	return nil
}

// withEditedDrive returns the node with the content of its stored config drive, if a PATCH changes a part of that drive.
func (c Caller) withEditedDrive(n *node.Node, ops []wire.Op) (*node.Node, error) {
	ref, stored := n.StoredDrive()
	if !stored {
		return n, nil
	}
	first := slices.IndexFunc(ops, func(op wire.Op) bool {
		return op.Parts[0] == "instance_info" && len(op.Parts) > 2 && op.Parts[1] == "configdrive"
	})
	if first < 0 {
		return n, nil
	}
	if ref.Size > node.MaxEditableDrive {
		return nil, invalid("Couldn't apply patch '%s %s'. Reason: the config drive has more than %d MiB: give a whole new one with the next deployment or rebuild",
			ops[first].Op, ops[first].Path, node.MaxEditableDrive>>20)
	}
	drive, err := c.Store.Large(ref)
	if errors.Is(err, persistence.ErrLargeGone) {
		return nil, refuse(node.Stale, "The config drive of node %s changed while the request was made. Try again.", n.UUID)
	}
	if errors.Is(err, persistence.ErrDamaged) {
		return nil, err
	}
	if err != nil {
		return nil, refuse(node.Internal, "The config drive of node %s cannot be read: %s. Replace it as a whole.", n.UUID, err)
	}
	return n.WithDrive(drive), nil
}

// keepEqualDrive returns want with the node's reference if a PATCH has left the content of the drive as it was, so that the node keeps its
// version.
func (c Caller) keepEqualDrive(n, want *node.Node) *node.Node {
	ref, stored := n.StoredDrive()
	_, kept := want.StoredDrive()
	given := want.InstanceInfo["configdrive"]
	if !stored || kept || given == nil || ref.Size > node.MaxEditableDrive {
		return want
	}
	if drive, err := c.Store.Large(ref); err != nil || !reflect.DeepEqual(drive, given) {
		return want
	}
	return want.WithDrive(ref)
}
