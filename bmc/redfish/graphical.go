// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"ferrite/bmc"
	"ferrite/bmc/internal/rfb"
	"ferrite/bmc/redfish/kvm"
	"ferrite/node"
)

const graphicalName = "redfish-graphical"

// GraphicalSkills are those of console interface redfish-graphical.
var GraphicalSkills = node.Skills{Kinds: []string{"console"}, Graphical: true}

// Graphical returns the driver of console interface redfish-graphical.
func (c *Client) Graphical() *bmc.Driver {
	g := graphical{driver{c, Skills["redfish"]}}
	return &bmc.Driver{Skills: &GraphicalSkills, Validate: g.d.validate, Console: g, Screen: g}
}

type graphical struct{ d driver }

// StartConsole checks the settings and the BMC's login. The container starts with the first viewer.
func (g graphical) StartConsole(ctx context.Context, n *node.Node, _ bmc.Permit) error {
	if err := g.d.cfg.KVM.Check(); err != nil {
		return err
	}
	return g.checkLogin(ctx, n)
}

// StopConsole has nothing to do: the viewers' tokens end, and the container ends with its last viewer.
func (graphical) StopConsole(context.Context, *node.Node, bmc.Permit) error { return nil }

// ConsoleInfo is empty, because the API makes the URL.
func (graphical) ConsoleInfo(*node.Node) map[string]any { return map[string]any{} }

// checkLogin keeps the container's browser away from servers that are no BMC, and from a login that would lock the account.
func (g graphical) checkLogin(ctx context.Context, n *node.Node) error {
	return g.d.call(ctx, n, "start console", nil, func(m *machine) error {
		if !m.system.Has("PowerState") {
			return m.unsupported("console")
		}
		return nil
	})
}

// ServeScreen joins the viewer to the node's container on this conductor.
func (g graphical) ServeScreen(viewer io.ReadWriteCloser, current func() *node.Node, readOnly bool) error {
	n := current()
	t, err := g.d.target(n)
	if err != nil {
		return errors.Join(err, rfb.Refuse(viewer, "the node's driver_info is invalid: see baremetal node validate"), viewer.Close())
	}
	return g.d.kvm.Serve(viewer, kvm.App{
		Node: n.UUID, Name: graphicalName, Info: t.appInfo(n), Secret: t.Password,
		Session: fmt.Sprintln(n.DriverInternalInfo[node.ConsoleSession], n.PlacedOwner, n.Lessee, n.InstanceUUID),
		Check:   func(ctx context.Context) error { return g.checkLogin(ctx, n) },
	}, readOnly)
}

// appInfo is driver_info in the form that Ironic's console image reads.
func (t target) appInfo(n *node.Node) string {
	info := object{
		"address": "https://" + t.Endpoint.String(), "system_id": nil, "username": t.User, "password": t.Password,
		"verify_ca": !t.TLS.Insecure, "auth_type": t.Auth, "node_uuid": n.UUID,
	}
	if t.Plain {
		info["address"] = "http://" + t.Endpoint.String()
	}
	if t.Root != defaultRoot+"/" {
		info["root_prefix"] = t.Root
	}
	if t.systemID != "" {
		info["system_id"] = t.systemID
	}
	if t.TLS.CA != "" {
		info["verify_ca"] = t.TLS.CA
	}
	b, _ := json.Marshal(info) // strings and booleans cannot fail
	return string(b)
}
