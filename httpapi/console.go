// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"ferrite/console/stream"
	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/policy"
	"ferrite/node"
)

// Consoles are the serial consoles of the whole cluster.
type Consoles interface {
	Attach(a stream.Attachment) (stream.Viewer, error)
	Status(ctx context.Context, a stream.Attachment) (stream.Event, error)
	Type(ctx context.Context, a stream.Attachment, text []byte) error
	Log(ctx context.Context, conductors []string, uuid string, since time.Time) ([]stream.Record, error)
	List(ctx context.Context, conductors []string, nodes []*node.Node, q stream.Query) stream.Listing
	// Ticket returns a tcp:// URL for one connection; "" = such URLs are switched off.
	Ticket(n *node.Node, a stream.Attachment, local, remote netip.Addr, allowed func() bool) (string, error)
}

const maxTypedText = 4096

func consoleRoutes() []route {
	status := openapi.Object("type!", "string", "position", "string", "state!", "string", "reason", "string", "conductor!", "string", "mode!", "string",
		"may_write!", "bool", "viewers!", openapi.Array(openapi.For[stream.Participant]("ConsoleViewer")), "viewer_count!", "int")
	return []route{{
		method: get, path: "/x/nodes/{node}/console", rule: policy.Must("node:console:read"), handle: withConsoles(attachConsole),
		doc: openapi.OK("Show a serial console's status, or connect to it over a WebSocket", status, "mode", "from"),
	}, {
		method: post, path: "/x/nodes/{node}/console", rule: policy.Must("node:console:write"), handle: withConsoles(typeOnConsole), rank: node.RankCommand,
		doc: openapi.NoContent("Type on a serial console", openapi.Object("text!", "string")),
	}, {
		method: get, path: "/x/nodes/{node}/console/log", rule: policy.ConsoleLog, handle: withConsoles(showConsoleLog), rank: node.RankBulk,
		doc: openapi.Stream("Read a serial console's recording", "text/plain", "since", "format", "raw"),
	}, {
		method: get, path: "/x/consoles", rule: policy.ConsoleLog, handle: withConsoles(listConsoles), rank: node.RankBulk,
		doc: openapi.OK("List or search serial consoles", openapi.For[stream.Listing]("Consoles"), "grep", "since", "lines", "limit", "selector"),
	}}
}

// withConsoles gives a console route its deadline. These routes mostly wait for other conductors, so they free their work slot.
func withConsoles(handle func(context.Context, *request) error) func(*request) error {
	return func(r *request) error {
		if r.s.cfg.Consoles == nil {
			return errNoRoute
		}
		ctx, cancel := context.WithTimeout(r.s.life, r.s.cfg.CommandWait)
		defer cancel()
		r.leave()
		return handle(ctx, r)
	}
}

// serialNode returns the node in the path, if its console interface has a serial line.
func (r *request) serialNode() (*node.Node, error) {
	n, err := r.theNode()
	if err == nil && !r.s.cfg.HasSerialLine(n) {
		err = invalid("Node %s has no serial console: its console_interface is %q. %s",
			r.param(0), n.Interfaces["console"], node.HardwareTypeList(r.s.cfg.Hardware.Types()).ConsoleAdvice(n))
	}
	return n, err
}

// attachConsole is GET /v1/x/nodes/{node}/console: a WebSocket, or without an upgrade the console's status.
func attachConsole(ctx context.Context, r *request) error {
	if err := r.allow("mode", "from"); err != nil {
		return err
	}
	n, err := r.serialNode()
	if err != nil {
		return err
	}
	a := r.attachment(n)
	if mode, ok := r.arg("mode"); ok {
		if a.Mode = stream.Mode(mode); !a.Mode.Valid() {
			return invalid("Invalid mode: wanted read, write or steal, found %.40q.", mode)
		}
	}
	if a.Mode != stream.Read && !r.mayType(n) {
		return refuse(node.Forbidden, "%s", auth.NoRuleFor(post, r.path()))
	}
	if a.Mode != stream.Read && !a.MayWrite {
		return cmp.Or[error](r.shellRefusal(n), ops.DeniedOn(policy.ConsoleWrite, r.who, targetOf(n)))
	}
	if from, ok := r.arg("from"); ok {
		if err := a.From.UnmarshalText([]byte(from)); err != nil {
			return invalid("Invalid from: %s.", err)
		}
	}
	if r.wantsWebSocket() {
		return r.startConsoleSocket(n, a)
	}
	status, err := r.s.cfg.Consoles.Status(ctx, a)
	if err != nil {
		return refuse(node.Unavailable, "The node's conductor did not answer: try again.")
	}
	return r.marshal(http.StatusOK, status)
}

// typeOnConsole is POST /v1/x/nodes/{node}/console.
func typeOnConsole(ctx context.Context, r *request) error {
	args, err := r.arguments("text")
	if err != nil {
		return err
	}
	text, _ := args["text"].(string)
	if text == "" || len(text) > maxTypedText {
		return invalid(`Invalid text: wanted a string of 1 to %d bytes, like {"text": "uptime\r"}.`, maxTypedText)
	}
	n, err := r.serialNode()
	if err != nil {
		return err
	}
	if err := r.shellRefusal(n); err != nil {
		return err
	}
	r.tell("action", "console input")
	if err := r.s.cfg.Consoles.Type(ctx, r.attachment(n), []byte(text)); err != nil {
		return refuse(node.Conflict, "Console of node %s: %s.", r.param(0), err)
	}
	r.empty(http.StatusNoContent)
	return nil
}

// consoleInfo is console_info of an enabled console.
func (r *request) consoleInfo(n *node.Node) (map[string]any, error) {
	if r.s.cfg.Hardware.Drivers().Of(n, "console").Graphical {
		return r.vncInfo(n), nil
	}
	if r.s.cfg.Consoles == nil || !r.s.cfg.HasSerialLine(n) {
		return r.s.cfg.Hardware.Console(n), nil
	}
	if a := r.attachment(n); a.Mode != "" {
		check := r.reauthorizer(n)
		local, _ := netip.AddrFromSlice(r.ctx.LocalIP())
		url, err := r.s.cfg.Consoles.Ticket(n, a, local.Unmap(), remote(r.ctx).Unmap(), func() bool { return check() == nil })
		if url != "" || err != nil {
			return map[string]any{"type": "socat", "url": url}, err
		}
	}
	if r.s.cfg.Hardware.Drivers().Of(n, "console").Pretends { // as in Ironic
		return r.s.cfg.Hardware.Console(n), nil
	}
	return map[string]any{"type": "websocket", "url": "ws" + strings.TrimPrefix(r.base, "http") + "/v1/x/nodes/" + n.UUID + "/console"}, nil
}
