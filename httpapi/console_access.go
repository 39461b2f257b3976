// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"io"
	"net/http"

	"github.com/valyala/fasthttp"

	"ferrite/bmc"
	"ferrite/console/stream"
	"ferrite/httpapi/internal/socket"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// attachment returns the most that the caller may do on a node's console. Its Mode is empty if that is nothing.
func (r *request) attachment(n *node.Node) stream.Attachment {
	a := stream.Attachment{Node: n.UUID, User: r.user, Creator: r.via.Creator, Trusted: r.trustedWithShell(n)}
	switch {
	case policy.ConsoleWrite.Allows(r.who, targetOf(n)) && r.mayType(n) && r.shellRefusal(n) == nil:
		a.Mode, a.MayWrite = stream.Write, true
	case policy.ConsoleRead.Allows(r.who, targetOf(n)):
		a.Mode = stream.Read
	}
	return a
}

func (r *request) trustedWithShell(n *node.Node) bool {
	return r.s.cfg.TypeThroughShell || policy.Must("node:console:write_through_shell").Allows(r.who, targetOf(n))
}

// shellRefusal goes by the way that the console took last. The hub checks each input against the open line (S23).
func (r *request) shellRefusal(n *node.Node) error {
	hasShell := n.SSH != nil && n.SSH.Shell && r.s.cfg.Hardware.Drivers().Of(n, "console").SSH
	if hasShell && !r.trustedWithShell(n) {
		return refuse(node.Forbidden, "Console of node %s: %s.", n.UUID, bmc.ErrShell)
	}
	return nil
}

// mayType reports whether the caller's access rules allow input. A console is opened by GET, and a rule for that must not be enough to type.
// The rule for enabling the console counts too: Nova's credential has it, because Nova resets a console before it connects.
func (r *request) mayType(n *node.Node) bool {
	return r.mayCall(post, "/v1/x/nodes/", n.UUID, n.Name, "/console") || r.mayCall(http.MethodPut, "/v1/nodes/", n.UUID, n.Name, "/states/console")
}

// reauthorizer returns a check for a connection that outlives its request: the credentials must still be valid, and give at
// least the same right to the same node.
func (r *request) reauthorizer(n *node.Node) func() *wire.Refusal {
	var original fasthttp.Request
	r.ctx.Request.Header.CopyTo(&original.Header)
	s, addr, base, had := r.s, r.ctx.RemoteAddr(), r.base, r.attachment(n)
	who, isAPIToken, supervise := r.who, r.via.Token != "", s.auth.Supervise(r.via, r.session, r.who)
	return func() *wire.Refusal {
		now, ok := s.cfg.Store.Node(n.UUID)
		if !ok || now.Created != n.Created {
			return &wire.Refusal{Status: http.StatusNotFound, Text: "Node " + n.UUID + " was deleted."}
		}
		again := &request{s: s, base: base, ctx: &fasthttp.RequestCtx{}, who: who}
		again.ctx.Init(&original, addr, nil)
		if isAPIToken { // a read index for each check is not needed, and its failure must not keep the console open
			if failure := supervise(); failure != nil {
				return failure
			}
		} else if err := s.authenticate(again, false); err != nil {
			again.fail(err)                                                       // counts the refusal
			if again.ctx.Response.StatusCode() == http.StatusServiceUnavailable { // consoles are needed most during an outage
				return nil
			}
			return &wire.Refusal{Status: http.StatusUnauthorized, Text: "The credentials of this connection are no longer valid: sign in again."}
		}
		if has := again.attachment(now); has.Mode == "" || had.MayWrite && !has.MayWrite {
			return &wire.Refusal{Status: http.StatusForbidden, Text: "The right to " + string(had.Mode) + " this console was withdrawn."}
		}
		return nil
	}
}

// startConsoleSocket attaches the caller to a serial console over a WebSocket.
func (r *request) startConsoleSocket(n *node.Node, a stream.Attachment) error {
	conn, err := r.openSocket()
	if err != nil {
		return err
	}
	s := r.s
	leave, err := s.watches.Join(r.who.Project) // viewers share the connections of watches
	if err != nil {
		return err
	}
	c := &socket.Console{Conn: conn, Steal: a.Mode == stream.Steal, Reauthorize: r.reauthorizer(n), Log: s.cfg.Logger}
	c.Revoked = s.auth.Supervise(r.via, r.session, r.who)
	if c.Viewer, err = s.cfg.Consoles.Attach(a); err != nil {
		leave()
		return err
	}
	r.auditLine("node", n.UUID, "request_id", r.id, "action", "console attach", "mode", a.Mode)
	conn.Hijack(r.ctx, func() { c.Viewer.Close(); leave() }, func(in io.Reader) { c.Serve(s.life, in) })
	return nil
}
