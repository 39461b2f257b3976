// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/fleet/enroll"
	"ferrite/inventory/wire"
	"ferrite/node"
)

// completeCopy adds the traits and port groups of a node from Ironic, and refreshes the fields of an earlier copy.
func completeCopy(ctx context.Context, api *client.Client, m *enroll.Machine) error {
	if m.UUID != "" {
		if err := setFields(ctx, api, m.UUID, markedBody(m)); err != nil {
			return err
		}
	}
	for _, group := range m.Origin.Portgroups {
		id, _ := group["uuid"].(string)
		err := api.Do(ctx, http.MethodGet, "/v1/portgroups/"+id, nil, nil)
		if client.Status(err) == http.StatusNotFound {
			err = api.Do(ctx, http.MethodPost, "/v1/portgroups", group, nil)
		}
		if err != nil {
			return err
		}
	}
	if m.UUID == "" && len(m.Origin.Traits) == 0 {
		return nil
	}
	return api.Do(ctx, http.MethodPut, "/v1/nodes/"+m.Name+"/traits", map[string]any{"traits": append([]any{}, m.Origin.Traits...)}, nil)
}

// moving is the maintenance reason of a node on its way to available. It keeps instances away while cleaning is off, and it is the only
// license to skip that cleaning: a later run must not skip it for a node that has been used here since.
const moving = "The move from Ironic is not finished, and automated_clean may be off: repeat ferrite node enroll --from-ironic --wait."

// takeOver brings a copied node to its goal without switching the machine. It continues where an interrupted run stopped.
func takeOver(ctx context.Context, api *client.Client, m *enroll.Machine, n *client.Node) (end string, err error) {
	o, state, marked := m.Origin, n.ProvisionState, n.MaintenanceReason == moving
	if state == node.Enroll {
		if err = copyInstance(ctx, api, m, n); err == nil && o.Goal == node.Available {
			marked, err = true, api.SetMaintenance(ctx, m.Name, moving)
		}
	}
	if err == nil && o.Goal != node.Enroll && (state == node.Enroll || state == node.Verifying) {
		err = advance(ctx, api, m.Name, "manage", state == node.Verifying, node.Manageable)
		state = node.Manageable
	}
	if err == nil && o.Goal == node.Active && (state == node.Manageable || state == node.Adopting || state == node.AdoptFailed) {
		err = advance(ctx, api, m.Name, "adopt", state == node.Adopting, node.Active)
		state = node.Active
	}
	if err == nil && o.InUse && o.State != node.AdoptFailed && (state == o.Goal || marked) {
		err = setFields(ctx, api, m.Name, map[string]any{"retired": false})
		err = cmp.Or(err, setFields(ctx, api, m.Name, map[string]any{"retired": m.Body["retired"], "retired_reason": m.Body["retired_reason"]}))
	}
	if err == nil && marked {
		state, err = finishMove(ctx, api, m, state)
	}
	if err == nil && state == node.Manageable && o.Goal == node.Available {
		return `manageable since an earlier run ("provide" cleans it)`, nil
	}
	if err != nil || state != o.Goal {
		return "already enrolled", err
	}
	if o.Allocation != nil {
		if n, err = api.GetNode(ctx, m.Name); err == nil {
			err = copyAllocation(ctx, api, o, n)
		}
		if err != nil {
			return "", err
		}
	}
	if err := setFields(ctx, api, m.Name, o.Protection); err != nil || o.Maintenance == "" {
		return string(state), err
	}
	return string(state) + ", in maintenance", api.SetMaintenance(ctx, m.Name, o.Maintenance)
}

// finishMove makes a node with the reason moving available without a cleaning, if that is still its goal. It then restores automated_clean
// and the maintenance that the node had in Ironic.
func finishMove(ctx context.Context, api *client.Client, m *enroll.Machine, state node.State) (_ node.State, err error) {
	if state == node.Cleaning || state == node.Manageable && m.Origin.Goal == node.Available {
		if state == node.Manageable {
			err = setFields(ctx, api, m.Name, map[string]any{"automated_clean": false})
		}
		if err == nil {
			err = advance(ctx, api, m.Name, "provide", state == node.Cleaning, node.Available)
		}
		state = node.Available
	}
	restore := client.Op{Op: "remove", Path: "/automated_clean"}
	if own := m.Body["automated_clean"]; own != nil {
		restore = client.Op{Op: "add", Path: restore.Path, Value: own}
	}
	if _, failed := api.Patch(ctx, m.Name, restore); err != nil || failed != nil {
		if client.Status(err) == http.StatusBadRequest {
			err = fmt.Errorf("%w (--keep-available needs allow_provisioning_in_maintenance)", err)
		}
		return state, cmp.Or(err, failed)
	}
	if reason := m.Origin.Maintenance; reason != "" {
		return state, api.SetMaintenance(ctx, m.Name, reason)
	}
	return state, api.UnsetMaintenance(ctx, m.Name)
}

// advance sends a provision verb, unless it is already running, and waits for its end.
func advance(ctx context.Context, api *client.Client, name, verb string, running bool, goal node.State) error {
	if !running {
		if err := api.SetProvision(ctx, name, verb); err != nil {
			return err
		}
	}
	n, err := api.WaitProvision(ctx, name, goal)
	if err != nil && ctx.Err() == nil && n != nil && n.LastError != "" {
		if _, cause, found := strings.Cut(n.LastError, ". Error: "); found && verb == "manage" {
			return cmdutil.Reword(err, cause) // the states and Ironic's preamble would bury it
		}
	}
	return err
}

// setFields patches those of the fields that a PATCH accepts.
func setFields(ctx context.Context, api *client.Client, name string, fields map[string]any) error {
	var ops []client.Op
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if f, ok := wire.Nodes.Field(key); ok && f.Patch && fields[key] != nil {
			ops = append(ops, client.Op{Op: "add", Path: "/" + key, Value: fields[key]})
		}
	}
	if len(ops) == 0 {
		return nil
	}
	_, err := api.Patch(ctx, name, ops...)
	return err
}

// markedBody returns the fields of a node, with the mark if Ironic has the machine in use.
func markedBody(m *enroll.Machine) map[string]any {
	if m.Origin == nil || !m.Origin.InUse {
		return m.Body
	}
	return node.With(node.With(m.Body, "retired", true), "retired_reason", node.InUsePrefix+"in Ironic, and not taken over yet")
}
