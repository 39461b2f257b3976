// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/batch"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/deploy/instance"
	"ferrite/internal/hostaddr"
	"ferrite/internal/redact"
	"ferrite/node"
)

// This file serves a conductor of 0.5.0, whose route takes no rebuild, no config drive and no token with only Ironic's access rules. The
// next release deletes it, and Order.older.

// undoTimeout bounds the restoration of a node's instance_info, which also follows Ctrl-C.
const undoTimeout = 30 * time.Second

// FindRelease asks whether the conductor has the route for rebuilds, which answers a GET with 405.
func (o *Order) FindRelease(ctx context.Context, api *client.Client, name string) {
	o.older = isFromOlder(api.Do(ctx, http.MethodGet, "/v1/x/nodes/"+url.PathEscape(name)+"/rebuild", nil, nil))
}

func isFromOlder(err error) bool {
	unknownField := client.Status(err) == http.StatusBadRequest && strings.Contains(err.Error(), "json: unknown field")
	return unknownField || cmdutil.IsUnknownRoute(err) || client.Status(err) == http.StatusUnauthorized
}

func (o Order) reservedByRecords(names []string) (notices []client.PlanNotice) {
	for _, name := range names {
		if n := o.nodes[name]; n != nil && instance.Reserved(recordOf(n)) {
			notices = append(notices, client.PlanNotice{Nodes: name, Sentence: name + ": It is reserved for instance " + n.InstanceUUID + "."})
		}
	}
	return notices
}

// sendToEitherRelease looks at each answer, because one address may lead to conductors of both releases.
func (o Order) sendToEitherRelease(ctx context.Context, api *client.Client, id string, q instance.Request) (*client.Deployed, error) {
	if !o.older {
		if started, err := send(ctx, api, id, q); !isFromOlder(err) {
			return started, err
		}
	}

	n, err := api.GetNode(ctx, id)
	if err != nil {
		return nil, err
	}
	if q.Rebuild || q.Configdrive != nil {
		return byIronicAPI(ctx, api, n, q)
	}
	if err := q.Admit(recordOf(n)); err != nil && instance.Deployable(n.ProvisionState) {
		return nil, batch.NotSent(err)
	}

	q.Seen, q.SpareReserved = nil, false
	started, err := send(ctx, api, id, q)
	if isFromOlder(err) && q.Installer == nil {
		return byIronicAPI(ctx, api, n, q)
	}
	return started, err
}

// byIronicAPI makes the plan here. Each write fails if the node has changed since the request before.
func byIronicAPI(ctx context.Context, api *client.Client, n *client.Node, q instance.Request) (*client.Deployed, error) {
	m, err := readMachine(ctx, api, n, q)
	if err != nil {
		return nil, err
	}
	image, _ := q.Source(nil) // it has been found and checked
	plan, err := q.Plan(image, m)
	if err != nil {
		return nil, batch.NotSent(err)
	}

	outcome := client.Deployed(plan.Outcome)
	if plan.Unchanged || q.DryRun {
		return &outcome, nil
	}
	return &outcome, patchAndProvision(ctx, api, n, q, plan)
}

// patchAndProvision puts the old values back if a rebuild does not start, so that the record says what the machine runs.
func patchAndProvision(ctx context.Context, api *client.Client, n *client.Node, q instance.Request, plan instance.Plan) (err error) {
	var patch, undo []client.Op
	for _, op := range plan.Patch {
		key := strings.TrimPrefix(op.Path, "/instance_info/")
		back := client.Op{Op: "remove", Path: op.Path}
		if old, had := n.InstanceInfo[key]; had {
			back = client.Op{Op: "add", Path: op.Path, Value: old}
		}
		if q.Rebuild && strings.Contains(fmt.Sprint(back.Value), redact.Mask) {
			return batch.NotSent(fmt.Errorf("instance_info.%s holds a secret, which could not be put back after a refusal: unset it first", key))
		}
		patch = append(patch, client.Op(op))
		undo = append(undo, back)
	}
	if len(patch) > 0 {
		n, err = api.IfMatch(n.ETag).Patch(ctx, n.UUID, patch...)
		if err != nil {
			return err
		}
	}

	cause := api.IfMatch(n.ETag).SetProvisionWith(ctx, n.UUID, q.Verb(), map[string]any{"configdrive": plan.Drive})
	if !q.Rebuild || len(patch) == 0 {
		return cause
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoTimeout)
	defer cancel()
	if cause == nil { // with preflight_failure=fail, a conductor accepts what it would refuse, and fails the node in the same commit
		n, _ = api.GetNode(ctx, n.UUID)
		if n == nil || n.ProvisionState != node.DeployFailed {
			return nil
		}
		cause = fmt.Errorf("the rebuild has failed before it began: %s", n.LastError)
	}
	if _, err := api.IfMatch(n.ETag).Patch(ctx, n.UUID, undo...); err != nil { // either this or a request that is still on its way fails
		return batch.NotSent(fmt.Errorf(`%s; its instance_info may still have the new values: check it with "ferrite node show"`, ui.OneLine(cause)))
	}
	return cause
}

func recordOf(n *client.Node) *node.Node {
	return &node.Node{
		UUID: n.UUID, Name: n.Name, InstanceUUID: n.InstanceUUID, Maintenance: n.Maintenance,
		ProvisionState: n.ProvisionState, ProvisionUpdatedAt: *cmp.Or(n.ProvisionUpdatedAt, new(time.Time)),
		Properties: n.Properties, InstanceInfo: n.InstanceInfo, NetworkData: n.NetworkData,
		RaidConfig: n.RaidConfig, TargetRaidConfig: n.TargetRaidConfig, Interfaces: map[string]string{"deploy": n.DeployInterface},
		Reinstalls: n.ProvisionState == node.DeployFailed, // the API does not show whether it was a rebuild that failed
	}
}

// readMachine reads through the API what a conductor's plan takes from its records.
func readMachine(ctx context.Context, api *client.Client, n *client.Node, q instance.Request) (instance.Machine, error) {
	m := instance.Machine{Node: recordOf(n), FromMemory: n.DeployInterface == "ramdisk"}
	m.WritesDisks = !m.FromMemory && !cmdutil.LeavesDisks(n.DeployInterface)
	m.OwnSteps = n.DeployInterface == "custom-agent" || n.DeployInterface == "bootc"
	if q.Found != nil {
		m.Image = q.Found.Content
		if !m.Image.Seen && q.Found.Name != "" {
			m.Image = examine(ctx, q.Image)
		}
	}

	found, err := readInventory(ctx, api, n.UUID, q.RootDisk != "")
	m.NICs = found.Interfaces
	if q.RootDisk != "" { // otherwise the conductor chooses, and its plan names the disk
		m.Disks = found.Disks
	}
	if err != nil || !q.SetsNetwork() {
		return m, err
	}
	if err := readPorts(ctx, api, n.UUID, &m); err != nil || q.IP == "" {
		return m, err
	}
	holders, err := holders(ctx, api, n)
	m.Holder = func(ip netip.Addr) string { return holders[ip] }
	return m, err
}

// holders names the other nodes of a node's owner by their addresses.
func holders(ctx context.Context, api *client.Client, n *client.Node) (map[netip.Addr]string, error) {
	all, err := api.ListNodes(ctx, client.Query{Fields: []string{"uuid", "name", "owner", "network_data", "instance_info"}, Filter: map[string]string{"include_children": "true"}})
	names := map[netip.Addr]string{}
	for _, other := range all {
		if other.UUID == n.UUID || other.Owner != n.Owner {
			continue
		}
		for _, a := range hostaddr.Held(other.NetworkData, other.InstanceInfo) {
			names[a.IP.Addr()] = cmp.Or(other.Name, other.UUID)
		}
	}
	return names, err
}
