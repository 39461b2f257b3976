// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"ferrite/client"
	"ferrite/fleet/enroll"
	"ferrite/internal/ctxtime"
	"ferrite/node"
)

// copyInstance gives a node in state enroll the instance, VIFs and volumes that it has in Ironic now. An earlier takeover may have
// failed, and left those of another instance.
func copyInstance(ctx context.Context, api *client.Client, m *enroll.Machine, n *client.Node) error {
	o := m.Origin
	if n.InstanceUUID != "" && n.InstanceUUID != o.Instance["instance_uuid"] {
		var ops []client.Op
		for _, field := range []string{"instance_uuid", "instance_name", "lessee"} {
			ops = append(ops, client.Op{Op: "remove", Path: "/" + field})
		}
		if _, err := api.Patch(ctx, n.UUID, ops...); err != nil {
			return err
		}
	}
	if err := setFields(ctx, api, n.UUID, o.Instance); err != nil {
		return err
	}
	if err := copyVIFs(ctx, api, n.UUID, o.VIFs); err != nil {
		return fmt.Errorf("recording the VIFs: %w", err)
	}
	for kind, wanted := range map[string][]map[string]any{"connectors": o.Connectors, "targets": o.Targets} {
		if err := copyVolumes(ctx, api, n.UUID, "volume/"+kind, wanted); err != nil {
			return fmt.Errorf("copying the volume %s: %w", kind, err)
		}
	}
	return nil
}

// copyVIFs records VIFs. Only a system admin may, so a node without any sends no such request.
func copyVIFs(ctx context.Context, api *client.Client, id string, vifs map[string]string) error {
	if len(vifs) == 0 {
		var has struct{ VIFs []any }
		if err := api.Do(ctx, http.MethodGet, "/v1/nodes/"+id+"/vifs", nil, &has); err != nil || len(has.VIFs) == 0 {
			return err
		}
	}
	return api.Do(ctx, http.MethodPut, "/v1/x/nodes/"+id+"/vifs", map[string]any{"vifs": vifs}, nil)
}

// copyVolumes replaces a node's connectors or targets. They cannot be compared, because secrets are masked, and not be patched while the
// machine may run.
func copyVolumes(ctx context.Context, api *client.Client, id, collection string, wanted []map[string]any) error {
	old, err := listObjects(ctx, api, collection, "?node="+id+"&")
	if err != nil {
		return err
	}
	for _, x := range old {
		if err := api.Do(ctx, http.MethodDelete, fmt.Sprintf("/v1/%s/%s", collection, x["uuid"]), nil, nil); err != nil {
			return err
		}
	}
	for _, body := range wanted {
		if err := api.Do(ctx, http.MethodPost, "/v1/"+collection, body, nil); err != nil {
			return err
		}
	}
	return nil
}

// allocationPoll is how often an allocation is read until it has its node.
const allocationPoll = 100 * time.Millisecond

// copyAllocation gives a node that has reached its goal the allocation that it had, unless it has had another instance since.
func copyAllocation(ctx context.Context, api *client.Client, o *enroll.Origin, n *client.Node) error {
	id, _ := o.Allocation["uuid"].(string)
	if id == "" || n.InstanceUUID != id && (o.Goal == node.Active || n.InstanceUUID != "") {
		return nil
	}
	var a struct {
		State     string `json:"state"`
		LastError string `json:"last_error"`
	}
	path := "/v1/allocations/" + id
	err := api.Do(ctx, http.MethodGet, path, nil, &a)
	if client.Status(err) == http.StatusNotFound {
		err = api.Do(ctx, http.MethodPost, "/v1/allocations", o.Allocation, &a)
	}
	for err == nil && !slices.Contains([]string{"active", "error"}, a.State) {
		ctxtime.Sleep(ctx, allocationPoll) // the next call reports the end of ctx
		err = api.Do(ctx, http.MethodGet, path, nil, &a)
	}
	if err == nil && a.State == "error" {
		if err = api.Do(ctx, http.MethodDelete, path, nil, nil); err == nil { // so that the next run tries again
			return fmt.Errorf("copying allocation %s: %s", id, a.LastError)
		}
	}
	if err != nil {
		return fmt.Errorf("copying allocation %s: %w", id, err)
	}
	return nil
}
