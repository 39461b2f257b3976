// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"

	"ferrite/client"
	"ferrite/node"
	"ferrite/node/enroll"
	"ferrite/node/enroll/intake"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// This file enrolls for a caller whose role or access rules allow Ironic's requests, but not the conductor's operation.
// It plans each stage as the conductor would, and sends it as single requests.

// moving is the maintenance reason of a node on its way to available. It keeps instances away while cleaning is off, and stands in for
// node.Newcomer as the license to skip that cleaning.
const moving = "The move from Ironic is not finished, and automated_clean may be off: repeat ferrite node enroll --from-ironic --wait."

type singleRequests struct {
	needed   atomic.Bool
	moves    []string // the nodes that an interrupted run has left moving
	verified sync.Map // the nodes whose verification this run has awaited
}

func (s *singleRequests) findMoves(enrolled []enroll.Enrolled) {
	for _, n := range enrolled {
		if n.MaintenanceReason == moving {
			s.moves = append(s.moves, n.UUID)
		}
	}
}

func (s *singleRequests) serves(a wire.Arrival) bool {
	return s.needed.Load() || slices.Contains(s.moves, a.UUID)
}

// stepsIn reports whether an answer shows that the conductor's operation is closed to the caller.
func (s *singleRequests) stepsIn(err error) bool {
	switch client.Status(err) {
	case http.StatusUnauthorized, http.StatusForbidden:
		s.needed.Store(true)
		return true
	}
	return false
}

func (s *singleRequests) send(ctx context.Context, api *client.Client, a wire.Arrival) (wire.Arrived, error) {
	records, err := s.read(ctx, api, a)
	if err != nil {
		return wire.Arrived{}, err
	}
	plan := intake.Enroll
	if a.Ironic != nil {
		plan = intake.TakeOver
		if err := trackMove(ctx, api, &a, records.Node); err != nil {
			return wire.Arrived{}, err
		}
	}

	stage := plan(a, records)
	for i, w := range slices.Concat(stage.Protection, stage.Writes) {
		err := sendApart(ctx, api, a, w)
		if err != nil && i == 0 && records.Node == nil {
			return wire.Arrived{}, err
		} else if err != nil {
			return stage.Outcome, err
		}
	}
	if stage.Outcome.Awaits == node.Manageable {
		s.verified.Store(a.UUID, true)
	}
	return stage.Outcome, stage.Failure
}

func sendApart(ctx context.Context, api *client.Client, a wire.Arrival, w intake.Write) error {
	verb, provisions := w.(intake.Provision)
	if provisions { // only an active node can be protected, so the next stage does that
		verb.Changes = slices.DeleteFunc(verb.Changes, func(op map[string]any) bool {
			return op["path"] == "/protected" || op["path"] == "/protected_reason"
		})
		w = verb
	}

	for _, q := range w.Requests(a.UUID) {
		err := api.Do(ctx, q.Method, q.Path, q.Body, nil)
		if verb.Uncleaned && client.Status(err) == http.StatusBadRequest {
			err = fmt.Errorf("%w (--keep-available needs allow_provisioning_in_maintenance)", err)
		}
		if err != nil && verb.Uncleaned {
			_ = restoreCleaning(ctx, api, a) // the maintenance says that this may be left to do
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// trackMove keeps a node moving until it is available, and then restores its cleaning and its maintenance. n may be nil.
func trackMove(ctx context.Context, api *client.Client, a *wire.Arrival, n *node.Node) error {
	offers := a.Ironic.Goal == node.Available
	switch {
	case !a.Manage:
	case offers && (n == nil || n.ProvisionState == node.Enroll):
		a.Maintenance = moving
	case n == nil || n.MaintenanceReason != moving:
	case offers && slices.Contains([]node.State{node.Verifying, node.Manageable, node.Cleaning}, n.ProvisionState):
		a.Maintenance = moving
		n.Newcomer = node.NewcomerIdle
	default:
		if err := restoreCleaning(ctx, api, *a); err != nil || a.Maintenance != "" {
			return err
		}
		return api.UnsetMaintenance(ctx, a.UUID)
	}
	return nil
}

func restoreCleaning(ctx context.Context, api *client.Client, a wire.Arrival) error {
	restore := client.Op{Op: "remove", Path: "/automated_clean"}
	if own := a.Node["automated_clean"]; own != nil {
		restore = client.Op{Op: "add", Path: restore.Path, Value: own}
	}
	_, err := api.Patch(ctx, a.UUID, restore)
	return err
}

func (s *singleRequests) read(ctx context.Context, api *client.Client, a wire.Arrival) (r intake.Records, _ error) {
	raw, _, err := api.RawNodeWithETag(ctx, a.UUID)
	if err != nil {
		return r, unlessMissing(err)
	}
	var n client.Node
	var fields map[string]any
	if err := errors.Join(json.Unmarshal(raw, &n), json.Unmarshal(raw, &fields)); err != nil {
		return r, err
	}
	r.Node = &node.Node{
		UUID: n.UUID, ProvisionState: n.ProvisionState, TargetProvisionState: n.TargetProvisionState, LastError: n.LastError,
		DriverInfo: n.DriverInfo, DriverInternalInfo: n.DriverInternalInfo, CleanStep: n.CleanStep, Traits: n.Traits,
		Extra: n.Extra, Properties: n.Properties, ResourceClass: n.ResourceClass, NetworkData: n.NetworkData,
		InstanceUUID: n.InstanceUUID, InstanceInfo: n.InstanceInfo, Lessee: n.Lessee, Protected: n.Protected,
		PlacedOwner: n.Owner, AutomatedClean: n.AutomatedClean,
		Maintenance: n.Maintenance, MaintenanceReason: n.MaintenanceReason, Retired: n.Retired, RetiredReason: n.RetiredReason,
	}
	for name := range a.Node {
		if f := intake.PlainField(name); f != nil {
			_ = f.Set(r.Node, fields[name]) // the conductor has accepted that value
		}
	}
	if _, verified := s.verified.Load(a.UUID); verified && a.Ironic == nil && n.PowerState == node.PowerOn {
		r.Node.Newcomer = node.NewcomerRunning
	}

	if a.Serial != "" {
		h, err := api.Hardware(ctx, a.UUID)
		if unlessMissing(err) != nil && client.Status(err) != http.StatusForbidden {
			return r, fmt.Errorf("reading its serial number: %w", err)
		}
		r.Node.Hardware = &node.Summary{Serial: h.Serial}
		r.Node.Suspect = n.MaintenanceReason == node.WrongSerialReason(a.Serial, h.Serial)
	}
	err = readParts(ctx, api, a, &r)
	return r, err
}

func readParts(ctx context.Context, api *client.Client, a wire.Arrival, r *intake.Records) error {
	keys := map[intake.Collection]string{intake.Ports: "address"}
	if a.Ironic != nil {
		keys = map[intake.Collection]string{intake.Ports: "address", intake.Portgroups: "uuid", intake.Connectors: "uuid", intake.Targets: "uuid"}
	}

	r.Parts = map[intake.Collection][]string{}
	for kind, key := range keys {
		parts, err := listObjects(ctx, api, string(kind), "?detail=true&node="+a.UUID+"&")
		if err != nil {
			return err
		}
		for _, part := range parts {
			r.Parts[kind] = append(r.Parts[kind], node.Text(part[key]))
			info, _ := part["internal_info"].(map[string]any)
			r.VIFs = append(r.VIFs, inventory.VIFs([]*inventory.Port{{InternalInfo: info}}, nil)...)
		}
	}
	if a.Ironic == nil || a.Ironic.Allocation == nil {
		return nil
	}

	var copied map[string]any
	err := api.Do(ctx, http.MethodGet, "/v1/allocations/"+node.Text(a.Ironic.Allocation["uuid"]), nil, &copied)
	if err == nil {
		r.Allocation = &inventory.Allocation{State: node.Text(copied["state"]), LastError: node.Text(copied["last_error"])}
	}
	return unlessMissing(err)
}

func unlessMissing(err error) error {
	if client.Status(err) == http.StatusNotFound {
		return nil
	}
	return err
}
