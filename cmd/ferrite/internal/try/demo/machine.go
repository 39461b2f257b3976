// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"context"
	"errors"
	"net/http"

	"ferrite/client"
	"ferrite/node"
)

// newNode describes the node of machine i, which an agent can inspect, clean and install.
func (d *demo) newNode(i int) client.NewNode {
	n := client.NewNode{Name: demoName(i), ResourceClass: "demo", Fields: map[string]any{"inspect_interface": "agent"}}
	if byRedfish(i) {
		n.Driver, n.DriverInfo = "redfish", d.redfish.DriverInfo(i)
	} else {
		a := d.fleet.Addr(i)
		n.Driver, n.Fields["console_interface"] = "ipmi", "ipmitool-socat"
		n.DriverInfo = map[string]any{"ipmi_address": a.Addr().String(), "ipmi_port": int(a.Port()), "ipmi_username": "admin", "ipmi_password": "password"}
	}
	if !d.o.byAgent(i) {
		n.Fields["automated_clean"] = false // saves a boot; offer resets it
	}
	return n
}

// enrollOne creates and inspects the node of machine i, and makes it available unless it is to be cleaned first.
func (d *demo) enrollOne(ctx context.Context, api *client.Client, i int) error {
	ctx, cancel := context.WithTimeout(ctx, enrollWait)
	defer cancel()
	n, err := create(ctx, api, d.newNode(i))
	if err != nil {
		return err
	}
	if _, err := api.CreatePort(ctx, client.Port{NodeUUID: n.UUID, Address: d.fleet.MAC(i)}); err != nil && !maybeRetried(err) {
		return err
	}
	verbs := []string{"manage"}
	if i < inspected {
		verbs = append(verbs, "inspect")
	}
	if err := move(ctx, api, n.Name, verbs...); err != nil || d.o.byAgent(i) {
		return err
	}
	return offer(ctx, api, i)
}

// offer makes machine i available without cleaning it, and switches some machines on.
func offer(ctx context.Context, api *client.Client, i int) error {
	name := demoName(i)
	if err := move(ctx, api, name, "provide"); err != nil {
		return err
	}
	if _, err := api.Patch(ctx, name, client.Op{Op: "add", Path: "/automated_clean", Value: true}); err != nil || !demoOn(i) {
		return err
	}
	if err := record(ctx, api, i); err != nil {
		return err
	}
	return api.SetPower(ctx, name, node.PowerOn, 0) // settle waits for all of them at once: each takes a second
}

// record enables the console of machine i, if it is one of those whose boot is recorded.
func record(ctx context.Context, api *client.Client, i int) error {
	if i >= demoConsoles || !demoOn(i) || byRedfish(i) {
		return nil
	}
	if err := api.SetConsole(ctx, demoName(i), true); err != nil {
		return err
	}
	_, err := api.WaitConsole(ctx, demoName(i), true)
	return err
}

func create(ctx context.Context, api *client.Client, wanted client.NewNode) (*client.Node, error) {
	n, err := api.CreateNode(ctx, wanted)
	if maybeRetried(err) { // no other client creates nodes here
		return api.GetNode(ctx, wanted.Name)
	}
	return n, err
}

// move sends provision verbs to a node, and waits for the end of each.
func move(ctx context.Context, api *client.Client, name string, verbs ...string) error {
	for _, verb := range verbs {
		to := node.VerbEnd(verb)
		if err := api.SetProvision(ctx, name, verb); err != nil {
			now, lookErr := api.GetNode(ctx, name)
			if !maybeRetried(err) || lookErr != nil || now.ProvisionState != to && now.TargetProvisionState != to {
				return err
			}
		}
		if _, err := api.WaitProvision(ctx, name, to); err != nil {
			return err
		}
	}
	return nil
}

// maybeRetried reports whether an error may come from retrying a request whose first response was lost, for example in a leader change.
func maybeRetried(err error) bool {
	var e *client.Error
	return errors.As(err, &e) && (e.Status == http.StatusConflict || e.Status == http.StatusBadRequest)
}
