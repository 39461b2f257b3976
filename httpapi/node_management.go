// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

func managementRoutes() []route {
	return []route{{
		method: put, path: "/nodes/{node}/maintenance", rule: policy.Must("node:set_maintenance"), handle: setMaintenance, noHost: http.StatusBadRequest, rank: node.RankCommand,
		doc: openapi.Accepted("Set maintenance mode", openapi.Object("reason", "string or null")),
	}, {
		method: put, path: "/x/nodes/{node}/suspicion", rule: policy.Must("node:set_maintenance"), handle: setSuspicion, rank: node.RankCommand,
		doc: openapi.Accepted("Set a maintenance that refuses flows, because the machine may be in use", openapi.Object("reason", "string or null")),
	}, {
		method: del, path: "/nodes/{node}/maintenance", rule: policy.Must("node:clear_maintenance"), handle: strict(clearMaintenance), noHost: http.StatusBadRequest, rank: node.RankCommand,
		doc: openapi.Accepted("Clear maintenance mode", nil),
	}, {
		method: post, path: "/x/nodes/{node}/maintenance/end", rule: policy.Must("node:clear_maintenance"), handle: endReason, rank: node.RankCommand,
		doc: openapi.Accepted("End one reason for maintenance, and keep the others", openapi.Object("reason!", "string", "kind", "string", ops.AuthorArg, "string", ops.EvenIfInUseArg, "bool")),
	}, {
		method: get, path: "/nodes/{node}/management/boot_device", rule: policy.Must("node:get_boot_device"), handle: strict(withNode(showBootDevice)), asks: true,
		doc: openapi.OK("Read the boot device", openapi.Object("boot_device!", "string or null", "persistent!", "bool or null")),
	}, {
		method: put, path: "/nodes/{node}/management/boot_device", rule: policy.Must("node:set_boot_device"), handle: setBootDevice, asks: true, rank: node.RankCommand,
		doc: openapi.NoContent("Set the boot device", openapi.Object("boot_device!", "string", "persistent", "bool")),
	}, {
		method: get, path: "/nodes/{node}/management/boot_device/supported", rule: policy.Must("node:get_boot_device"), handle: strict(withNode(showBootDevices)), asks: true,
		doc: openapi.OK("List supported boot devices", openapi.Object("supported_boot_devices!", "array of string")),
	}, {
		method: put, path: "/nodes/{node}/management/inject_nmi", since: 29, old: gonePlain, rule: policy.Must("node:inject_nmi"), handle: injectNMI, asks: true, rank: node.RankCommand,
		doc: openapi.NoContent("Inject a non-maskable interrupt", nil),
	}}
}

func showBootDevice(r *request, n *node.Node) error {
	d, err := ask[node.BootDevice](r, n.UUID, node.GetBootDevice{})
	if err != nil {
		return err
	}
	device := orNull(d.Device) // null if the BMC reports nothing, or a device that Ironic has no name for
	var persistent any
	if d.Known {
		persistent = d.Persistent
	}
	b := wire.AppendValue(append(r.buffer(), `{"boot_device":`...), device)
	b = wire.AppendValue(append(b, `,"persistent":`...), persistent)
	r.json(http.StatusOK, append(b, '}'))
	return nil
}

func setBootDevice(r *request) error {
	args, err := r.arguments("boot_device", "persistent")
	if err != nil {
		return err
	}
	device, err := param.String(args, "boot_device")
	if err != nil {
		return err
	}
	m := node.SetBootDevice{Device: device}
	if err := param.Bool(args, "persistent", &m.Persistent); err != nil {
		return err
	}
	return r.changed(m)
}

// changed hands a message to the node's owner and answers 204.
func (r *request) changed(m node.Msg) error {
	n, err := r.theNode()
	if err != nil {
		return err
	}
	return r.submit(n, m, http.StatusNoContent)
}

// submit hands a message to the owner of n and answers with a status and no body.
func (r *request) submit(n *node.Node, m node.Msg, status int) error {
	r.node = n.UUID
	if err := r.caller().Command(context.Background(), n, m); err != nil {
		return err
	}
	r.empty(status)
	return nil
}

func showBootDevices(r *request, n *node.Node) error {
	devices, err := r.s.cfg.Hardware.BootDevices(n)
	if err != nil {
		return asRefusal(err)
	}
	b := wire.AppendStrings(append(r.buffer(), `{"supported_boot_devices":`...), devices)
	r.json(http.StatusOK, append(b, '}'))
	return nil
}

// asRefusal makes a driver's error a refusal (400) unless it already has a kind.
func asRefusal(err error) error {
	if e := (*node.Error)(nil); errors.As(err, &e) {
		return e
	}
	return refuse(node.Unsupported, "%s", err)
}

func injectNMI(r *request) error {
	if _, err := r.arguments(); err != nil {
		return err
	}
	return r.changed(node.InjectNMI{})
}

// nodeWith returns the request's node if its management driver has a feature.
func (r *request) nodeWith(feature string, has func(node.Skills) bool) (*node.Node, error) {
	n, err := r.theNode()
	if err == nil && !has(r.s.cfg.Hardware.Drivers().Of(n, "management")) {
		return nil, refuse(node.Unsupported, "Driver %s does not support %s (disabled or not implemented).", n.Driver, feature)
	}
	return n, err
}

// choice reads an argument that is one of a few words, in any case.
func choice(name string, v any, words []string) (string, error) {
	s, _ := v.(string)
	if s = strings.ToLower(s); !slices.Contains(words, s) {
		return "", invalid("Invalid %s: wanted one of %s, found %s.", name, strings.Join(words, ", "), wire.Shown(v))
	}
	return s, nil
}
