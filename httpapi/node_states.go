// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"net/http"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

const provisionPath = "/nodes/{node}/states/provision"

func stateRoutes() []route {
	provision := openapi.Object(append(provisionMembers(), "target!", openapi.Enum(node.Verbs()...))...)
	return []route{{
		method: get, path: "/nodes/{node}/states", rule: policy.Must("node:get_states"), handle: strict(withNode(showStates)),
		doc: openapi.OK("Show a node's states", openapi.Lazy(wire.States.Schema)),
	}, {
		method: put, path: "/nodes/{node}/states/power", rule: policy.Must("node:set_power_state"), handle: setPower, asks: true, rank: node.RankCommand,
		doc: openapi.Accepted("Change the power state", openapi.Object("target!", openapi.Enum(ops.AllPowerTargets...), "timeout", "int",
			ops.BrokenUpdateArg, "bool", ops.KeepOffArg, "string", ops.ForceAfterArg, "int", ops.ReasonArg, "string")),

		keyed: true,
	}, {
		method: put, path: provisionPath, rule: policy.Must("node:set_provision_state"), handle: setProvision, asks: true, rank: node.RankCommand,
		doc: openapi.Accepted("Change the provision state", provision),

		keyed: true,
	}, {
		method: put, path: "/nodes/{node}/states/raid", since: 12, old: notMine, rule: policy.Must("node:set_raid_state"), handle: withNode(setRaid), asks: true,
		doc: openapi.NoContent("Set the target RAID configuration", wire.RAIDSchema()),
	}, {
		method: get, path: "/nodes/{node}/states/console", rule: policy.Must("node:get_console"), handle: strict(withNode(showConsole)), asks: true,
		doc: openapi.OK("Show the console", openapi.Object("console_enabled!", "bool", "console_info!", "object or null")),
	}, {
		method: put, path: "/nodes/{node}/states/console", rule: policy.Must("node:set_console_state"), handle: setConsole, asks: true, rank: node.RankCommand,
		doc: openapi.Accepted("Start or stop the console", openapi.Object("enabled!", "bool")),
	}, {
		method: put, path: "/nodes/{node}/states/boot_mode", since: 76, old: goneAfterPolicy, rule: policy.Must("node:set_boot_mode"), handle: setBootMode, asks: true, rank: node.RankCommand,
		doc: openapi.Accepted("Change the boot mode", openapi.Object("target!", openapi.Enum("uefi", "bios"))),
	}, {
		method: put, path: "/nodes/{node}/states/secure_boot", since: 76, old: goneAfterPolicy, rule: policy.Must("node:set_secure_boot"), handle: setSecureBoot, asks: true, rank: node.RankCommand,
		doc: openapi.Accepted("Turn secure boot on or off", openapi.Object("target!", "bool")),
	}}
}

func showStates(r *request, n *node.Node) error {
	r.etag(n)
	r.json(http.StatusOK, wire.States.Append(r.buffer(), &r.view, n, wire.States.Detail(r.minor())))
	return nil
}

// targeted reads a request for a state of the node in the path. It may have the named arguments besides the target.
func (r *request) targeted(names []string) (n *node.Node, target string, args map[string]any, err error) {
	args, err = r.arguments(append([]string{"target"}, names...)...)
	if err != nil {
		return nil, "", args, err
	}
	target, err = param.String(args, "target")
	if err != nil {
		return nil, "", args, err
	}
	n, err = r.theNode()
	return n, target, args, err
}

func setPower(r *request) error {
	n, target, args, err := r.targeted(ops.PowerArgs)
	if err != nil {
		return err
	}

	r.addStatesReceipt()
	if err := r.caller().SetPower(context.Background(), n, node.PowerState(target), args); err != nil {
		return err
	}
	r.accepted("/v1/nodes/" + r.param(0) + "/states")
	return nil
}

func setProvision(r *request) error {
	n, target, args, err := r.targeted(ops.ProvisionArgs)
	if err := cmp.Or(r.checkBesideDrive(args), err); err != nil {
		return err
	}

	r.ctx.Request.ResetBody() // it may be a second copy of a large drive
	r.addStatesReceipt()
	caller := r.caller()
	caller.AsksOnce = true
	if err := caller.SetProvision(context.Background(), n, ops.ProvisionRequest{Target: target, Args: args}); err != nil {
		return err
	}
	r.accepted("/v1/nodes/" + r.param(0) + "/states")
	return nil
}

// setRaid stores the target RAID configuration for cleaning (spec api-endpoints.md, PUT states/raid).
func setRaid(r *request, n *node.Node) error {
	doc, err := wire.DecodeObject(r.ctx.PostBody())
	if err != nil {
		return err
	}
	if !node.Absent(n.Interfaces["raid"]) { // else the node's rules return 404, whatever the document
		if err := wire.CheckRAID(doc); err != nil {
			return err
		}
	}
	return r.submit(n, node.SetRaidConfig{Config: doc}, http.StatusNoContent)
}

// showConsole is GET states/console. A disabled console is not an error.
func showConsole(r *request, n *node.Node) error {
	if !n.ConsoleEnabled {
		r.json(http.StatusOK, append(r.buffer(), `{"console_enabled":false,"console_info":null}`...))
		return nil
	}
	info, err := r.consoleInfo(n)
	if err != nil {
		return err
	}
	b := wire.AppendValue(append(r.buffer(), `{"console_enabled":true,"console_info":`...), info)
	r.json(http.StatusOK, append(b, '}'))
	return nil
}

func setConsole(r *request) error {
	args, err := r.arguments("enabled")
	if err != nil {
		return err
	}
	v, err := param.Needed(args, "enabled")
	if err != nil {
		return err
	}
	on, err := wire.ParseBool("enabled", v)
	if err != nil {
		return err
	}
	n, err := r.theNode()
	if err != nil {
		return err
	}
	return r.start(n, node.SetConsole{Enabled: on}, "/states/console")
}

func setBootMode(r *request) error {
	return r.bootSetting(func(v any) (node.Msg, error) {
		if v == "uefi" || v == "bios" {
			return node.SetBootMode{Mode: v.(string)}, nil
		}
		return nil, invalid("Invalid boot mode %s: wanted 'uefi' or 'bios'.", wire.Shown(v))
	})
}

func setSecureBoot(r *request) error {
	return r.bootSetting(func(v any) (node.Msg, error) {
		on, err := wire.ParseBool("target", v)
		return node.SetSecureBoot{On: on}, err
	})
}

// bootSetting handles a change of a firmware setting. It returns 202, and the outcome appears in the node.
func (r *request) bootSetting(read func(any) (node.Msg, error)) error {
	args, err := r.arguments("target")
	if err != nil {
		return err
	}
	v, err := param.Needed(args, "target")
	if err != nil {
		return err
	}
	n, err := r.theNode()
	if err != nil {
		return err
	}
	m, err := read(v)
	if err != nil {
		return err
	}
	if n.ProvisionState.Unstable() {
		return errcode.Mark(errcode.Busy,
			refuse(node.Conflict, "Node %s is in state %q: wanted a state in which nothing is under way.", n.UUID, n.ProvisionState))
	}
	return r.start(n, m, "/states")
}

// start hands a message to the node's owner and answers 202. Its outcome will show at the given path below the node.
func (r *request) start(n *node.Node, m node.Msg, path string) error {
	if err := r.submit(n, m, http.StatusAccepted); err != nil {
		return err
	}
	r.location("/v1/nodes/" + r.param(0) + path)
	return nil
}
