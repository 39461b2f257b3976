// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"errors"
	"slices"

	"ferrite/bmc"
	"ferrite/node"
)

// This file says what the driver would do with a machine, and only reads.

// Properties describes the keys of driver_info. The caller must not change it.
func Properties() map[string]string { return properties }

func (c *Client) standard() driver { return driver{c, Skills["redfish"]} }

// PowerActions returns the actions that SetPower would send, because the BMC does not rule them out.
func (c *Client) PowerActions(ctx context.Context, n *node.Node) ([]bmc.Action, error) {
	return query(ctx, c.standard(), n, "get power actions", func(m *machine) (offered []bmc.Action, _ error) {
		for _, a := range []bmc.Action{bmc.On, bmc.Off, bmc.SoftOff, bmc.Reset, bmc.SoftReset, bmc.NMI} {
			_, err := m.resetTypes(a)
			_, ruledOut := errors.AsType[*node.Error](err)
			if err == nil {
				offered = append(offered, a)
			} else if !ruledOut {
				return nil, err
			}
		}
		return offered, nil
	})
}

// BootTargets returns the boot devices that the BMC does not rule out.
func (c *Client) BootTargets(ctx context.Context, n *node.Node) ([]string, error) {
	return query(ctx, c.standard(), n, "get boot devices", func(m *machine) ([]string, error) {
		o, err := m.override()
		if err != nil {
			return nil, err
		}
		return slices.DeleteFunc(slices.Clone(bootDevices), func(device string) bool {
			_, err := o.targetFor(device)
			return err != nil
		}), nil
	})
}

// Consoles returns the kinds of consoles that the BMC shows as enabled: "serial" and "graphical".
func (c *Client) Consoles(ctx context.Context, n *node.Node) ([]string, error) {
	return query(ctx, c.standard(), n, "get consoles", func(m *machine) (kinds []string, _ error) {
		manager, err := m.Optional(m.managerPaths()...)
		serial := m.system.Object("SerialConsole") // newer BMCs have it here, with one object for each protocol
		if manager.Bool("SerialConsole", "ServiceEnabled") || serial.Bool("IPMI", "ServiceEnabled") || serial.Bool("SSH", "ServiceEnabled") {
			kinds = append(kinds, "serial")
		}
		if manager.Bool("GraphicalConsole", "ServiceEnabled") || m.system.Bool("GraphicalConsole", "ServiceEnabled") {
			kinds = append(kinds, "graphical")
		}
		return kinds, err
	})
}

// UpdateRequest is the POST that hands a firmware image to a BMC.
type UpdateRequest struct {
	Way        node.UpdateWays
	Path       string
	Parameters map[string]any // the body of SimpleUpdate, or the other parts of a multipart push

	ShutDownFirst bool // the machine is shut down before it is sent
}

// anyCache stands for a conductor's image cache. Choosing a request only asks whether there is one.
type anyCache struct{ FirmwareStore }

// UpdateRequest returns the request that an update of a component would send for the image at a URL.
func (c *Client) UpdateRequest(ctx context.Context, n *node.Node, component, url string) (UpdateRequest, error) {
	return query(ctx, c.standard(), n, "get update service", func(m *machine) (UpdateRequest, error) {
		s := m.sender()
		s.store = anyCache{}
		r, err := s.request("the image", firmwareImage{url: url, source: sourceHTTP}, component)
		return UpdateRequest{r.Way, r.Path, r.Parameters, r.ShutDownFirst}, err
	})
}
