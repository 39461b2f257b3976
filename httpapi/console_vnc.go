// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/socket"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// vncPath is where noVNC clients expect the WebSocket.
const vncPath = "websockify"

// apiTokenMark comes before the name of the API token that has asked for a console's token, which ends with it.
const apiTokenMark = "~"

// personMark does the same for the person of an issuer. No name of an API token begins with a dot.
const personMark = apiTokenMark + "."

// VNC holds the settings of graphical consoles.
type VNC struct {
	PublicURL    string        `setting:"vnc.public_url"`    // of the viewer page; "" = /ui/vnc of this API
	TokenTimeout time.Duration `setting:"vnc.token_timeout"` // how long a URL and its connections last
	ReadOnly     bool          `setting:"vnc.read_only"`
}

func vncRoutes() []route {
	return []route{{
		method: get, path: "/websockify", rule: policy.Must("node:get_console"), handle: strict(openVNC), // the rule is checked when the token is issued
		doc: openapi.OK("Open a graphical console over a WebSocket", openapi.Object("name!", "string", "may_write!", "bool"), "node", "token"),
	}}
}

// vncFacts are what a token is bound to. It ends when the console is enabled again or the machine passes to another tenant.
func vncFacts(n *node.Node, mayWrite bool) []string {
	return []string{"vnc", n.UUID, fmt.Sprint(n.DriverInternalInfo[node.ConsoleSession]), n.PlacedOwner, n.Lessee, n.InstanceUUID, fmt.Sprint(mayWrite)}
}

// vncInfo is the console_info of a graphical console (spec console.md section 4). Its URL carries the caller's right.
func (r *request) vncInfo(n *node.Node) map[string]any {
	right, cfg := r.attachment(n), r.s.cfg.VNC
	if right.Mode == "" {
		return map[string]any{}
	}
	facts, suffix := vncFacts(n, right.MayWrite), ""
	if r.via.Token != "" {
		facts, suffix = append(facts, r.via.TokenID, r.who.Role.String()), apiTokenMark+r.via.Token
	}
	expires := time.Now().Add(cfg.TokenTimeout)
	if holder := r.s.auth.SealHolder(r.via, r.who, expires); holder != "" {
		facts, suffix = append(facts, holder), personMark+holder
	}
	token := auth.Signer(r.s.cfg.Keys).Sign(expires, facts...) + suffix
	r.validator.volatile = true
	r.auditVNC(n, "vnc token", right.MayWrite)
	path := vncPath + "?node=" + n.UUID + "&token=" + token
	return map[string]any{"type": "vnc", "url": cmp.Or(cfg.PublicURL, r.base+"/ui/vnc") + "?path=" + url.QueryEscape(path)}
}

func (r *request) auditVNC(n *node.Node, action string, mayWrite bool) {
	r.auditLine("node", n.UUID, "request_id", r.id, "action", action, "may_write", mayWrite)
}

// checkVNCToken returns the node that a token opens now, or nil.
func (s *Server) checkVNCToken(uuid, token string) (n *node.Node, mayWrite bool) {
	n, ok := s.cfg.Store.Node(uuid)
	if !ok || !n.ConsoleEnabled || !s.cfg.Hardware.Drivers().Of(n, "console").Graphical {
		return nil, false
	}
	token, holder, byPerson := strings.Cut(token, personMark)
	token, name, byAPIToken := strings.Cut(token, apiTokenMark)
	var more []string
	switch {
	case byPerson && !s.auth.HolderKeepsRights(holder):
		return nil, false
	case byPerson:
		more = []string{holder}
	case byAPIToken:
		id, who := s.auth.APITokens.Working(name)
		more = []string{id, who.Role.String()}
	}
	for _, mayWrite := range []bool{true, false} {
		if auth.Signer(s.cfg.Keys).Verify(token, time.Now(), append(vncFacts(n, mayWrite), more...)...) {
			return n, mayWrite && !s.cfg.VNC.ReadOnly
		}
	}
	return nil, false
}

// openVNC is GET /websockify?node=&token=, the route of Ironic's noVNC proxy. The token is the only credential. Without an upgrade
// it describes the console, because a browser cannot read why a WebSocket was refused.
func openVNC(r *request) error {
	uuid, _ := r.arg("node")
	token, _ := r.arg("token")
	n, mayWrite := r.s.checkVNCToken(uuid, token)
	if n == nil {
		return refuse(node.Forbidden, `This console link is wrong or has expired, or the console was disabled. Get a new one from the node's page or "baremetal node console show".`)
	}
	if n.ChangesPassword() || n.Refused.Spent(time.Now()) { // S26, S28
		return refuse(node.Conflict, "The BMC's password is being changed, or was refused twice. Try again when the node's power is read again.")
	}
	if !r.wantsWebSocket() {
		r.validator.volatile = true
		r.json(http.StatusOK, wire.AppendValue(r.buffer(), map[string]any{"name": cmp.Or(n.Name, n.UUID), "may_write": mayWrite}))
		return nil
	}
	conn, err := r.openSocket()
	if err != nil {
		return err
	}
	r.auditVNC(n, "vnc attach", mayWrite)
	s := r.s
	v := &socket.VNC{Conn: conn, Screen: s.cfg.Screen, ReadOnly: !mayWrite, Log: s.cfg.Logger, Check: func() *node.Node {
		now, _ := s.checkVNCToken(n.UUID, token)
		return now
	}}
	leave, err := s.watches.Join(n.PlacedOwner)
	if err == nil {
		conn.Hijack(r.ctx, leave, func(in io.Reader) { v.Serve(s.life, n, in) })
	}
	return err
}
