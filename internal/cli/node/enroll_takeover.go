// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/enroll"
	"ferrite/httpapi/wire"
	"ferrite/internal/cli/cmdutil"
	"ferrite/node"
)

// completeCopy adds the traits and port groups of a node from Ironic, and refreshes the fields of an earlier copy.
func completeCopy(ctx context.Context, api *client.Client, m *enroll.Machine) error {
	if m.UUID != "" {
		if err := setFields(ctx, api, m.UUID, m.Body); err != nil {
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

// takeOver brings a copied node to its goal without switching the machine. It continues where an interrupted run stopped.
func takeOver(ctx context.Context, api *client.Client, m *enroll.Machine, state node.State) (end string, err error) {
	o := m.Origin
	if state == node.Enroll {
		if err := setFields(ctx, api, m.Name, o.Instance); err != nil {
			return "", err
		}
	}
	if o.Goal != node.Enroll && (state == node.Enroll || state == node.Verifying) {
		err = advance(ctx, api, m.Name, "manage", state == node.Verifying, node.Manageable)
		state = node.Manageable
	}
	if err == nil && o.Goal == node.Active && (state == node.Manageable || state == node.Adopting || state == node.AdoptFailed) {
		err = advance(ctx, api, m.Name, "adopt", state == node.Adopting, node.Active)
		state = node.Active
	}
	if err != nil || state != o.Goal {
		return "already enrolled", err
	}
	if err := setFields(ctx, api, m.Name, o.Protection); err != nil || o.Maintenance == "" {
		return string(state), err
	}
	return string(state) + ", in maintenance", api.SetMaintenance(ctx, m.Name, o.Maintenance)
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
