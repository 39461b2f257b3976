// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/node/rootdevice"
)

// heartbeatSeconds is the longest heartbeat interval that the lookup response allows agents.
const heartbeatSeconds = 300

// heartbeatLimits are the bytes allowed in the long fields of a heartbeat, which end up in the node's record.
var heartbeatLimits = map[string]int{"callback_url": 2 << 10, "agent_verify_ca": 16 << 10, "agent_status_message": 64 << 10}

// agentRoutes are public (isPublic), so they name no rule.
func agentRoutes() []route {
	beat := []any{
		"callback_url!", "string", "agent_token!", "string",
		"agent_version", "string", "agent_verify_ca", "string", "agent_status", "string", "agent_status_message", "string",
	}
	return []route{{
		method: get, path: "/lookup", since: 22, old: gonePlain, handle: lookUp, rank: node.RankCommand,
		doc: openapi.OK("Find the node that an agent runs on", openapi.Object("node!", "object", "config!", "object"), "addresses", "node_uuid"),
	}, {
		method: post, path: "/heartbeat/{node}", since: 22, old: gonePlain, handle: heartbeat, rank: node.RankCommand,
		doc: openapi.Accepted("Report that an agent is alive", openapi.Object(beat...)),
	}, {
		method: post, path: "/heartbeat", since: 22, old: gonePlain, handle: heartbeat, rank: node.RankCommand,
		doc: openapi.Accepted("Report that an agent is alive", openapi.Object(append(beat, "node_ident!", "string")...)),
	}}
}

// lookUp tells an agent which machine it runs on (spec agent.md section 2). The agent that asks first after a boot gets the token.
func lookUp(r *request) error {
	for _, p := range r.query {
		if p.key != "addresses" && p.key != "node_uuid" {
			return param.Unexpected([]string{p.key})
		}
	}
	addresses, _ := r.arg("addresses")
	uuid, _ := r.arg("node_uuid")
	var macs []string
	for _, a := range strings.Split(addresses, ",") { // a card without a MAC address, InfiniBand for one, is skipped
		if mac, err := inventory.NormalizeMAC(strings.TrimSpace(a)); err == nil {
			macs = append(macs, mac)
		}
	}
	if len(macs) == 0 && uuid == "" {
		return invalid("No valid addresses of network cards and no node_uuid: wanted one of them.")
	}
	n := r.machineOf(uuid, macs)
	if n == nil || !n.ProvisionState.MayLookUp() { // the same error for both, so that callers cannot enumerate nodes
		return refuse(node.NotFound, "Resource could not be found.")
	}
	if r.minor() < agentTokenSince { // such a caller cannot present a token, and would take it from the agent that can
		if n.BootsAgent() { // an agent whose GET / has failed asks as 1.31. After an error it asks again, properly; after a 200 never
			return invalid("Wanted API version 1.%d or later, which gives the agent its token.", agentTokenSince)
		}
		r.showToAgent(http.StatusOK, n, nil)
		return nil
	}
	token, err := r.agentToken(n, uuid != "")
	if err != nil {
		return err
	}
	r.showToAgent(http.StatusOK, n, token)
	return nil
}

// agentTokenSince is the first microversion with agent tokens.
const agentTokenSince = 62

// agentToken issues the token for this boot, or node.Masked if it was issued already.
func (r *request) agentToken(n *node.Node, named bool) (string, error) {
	var secret [32]byte
	_, _ = rand.Read(secret[:]) // never fails (crypto/rand)
	m := node.Lookup{Token: base64.RawURLEncoding.EncodeToString(secret[:]), Named: named}
	var reply node.AgentToken
	err := r.outlastTakeover(func() (err error) {
		reply, err = ask[node.AgentToken](r, n.UUID, m)
		m.Retry = true
		return err
	})
	return reply.Token, err
}

const (
	agentRetryFor   = 20 * time.Second // an agent gives up on a request after 30 s
	agentRetryPause = 250 * time.Millisecond
)

// outlastTakeover repeats an agent's idempotent request while the node's owner or the log's leader is being replaced. A lost
// owner may have stored the token, and only this HTTP request can still deliver it. A refusal for overload is not repeated.
func (r *request) outlastTakeover(try func() error) error {
	end, logged := time.Now().Add(min(agentRetryFor, r.s.cfg.CommandWait)), r.ctx.UserValue(auditKey{})
	for {
		err := try()
		e, refused := errors.AsType[*node.Error](err)
		inTakeover := refused && e.Kind == node.Unavailable && e.Ahead == 0 // a retry would add to an overload
		if !inTakeover || time.Now().After(end) {
			return err
		}
		if !ctxtime.Sleep(r.s.life, agentRetryPause) {
			return err
		}
		r.ctx.SetUserValue(auditKey{}, logged) // the audit line names the action once
	}
}

// showToAgent answers with the node and the agent's configuration. token is a string or nil.
func (r *request) showToAgent(status int, n *node.Node, token any) {
	// An agent without root device hints looks its node up again, and chooses the root disk by this copy of the skip list.
	properties := rootdevice.ForAgent(n.Properties, func() []any { return ops.ForecastDisks(r.s.cfg.Store, n).Listed })
	r.json(status, wire.AppendValue(r.buffer(), map[string]any{
		"node": map[string]any{
			"uuid": n.UUID, "properties": node.MaskForAnyone(properties), "instance_info": node.MaskForAnyone(n.InstanceInfo),
			"driver_internal_info": node.MaskForAnyone(n.InternalInfo()),
			"links": []any{
				map[string]any{"href": r.base + "/v1/nodes/" + n.UUID, "rel": "self"}, map[string]any{"href": r.base + "/nodes/" + n.UUID, "rel": "bookmark"},
			},
		},
		"config": map[string]any{
			"heartbeat_timeout": float64(heartbeatSeconds), "agent_token": token, "agent_token_required": true,
			"metrics":                       map[string]any{"backend": "noop", "prepend_host": false, "prepend_uuid": false, "prepend_host_reverse": true, "global_prefix": nil},
			"metrics_statsd":                map[string]any{"statsd_host": "localhost", "statsd_port": float64(8125)},
			"agent_md5_checksum_enable":     false,
			"disable_deep_image_inspection": false, "permitted_image_formats": agentFormats(r.s.cfg.ImageFormats),
			"enable_bios_bootloader_install": r.s.cfg.BIOSBootLoader,

			"tls_min_version":   agentOverride(r.s.cfg.AgentTLS.MinVersion),
			"tls_cipher_suites": agentOverride(r.s.cfg.AgentTLS.Ciphers),
		},
	}))
}

// agentOverride is null for an unset setting, so that the agent keeps what its kernel parameters say.
func agentOverride(setting string) any {
	if setting == "" {
		return nil
	}
	return setting
}

// agentFormats is the list of image formats that an agent accepts when it examines an image.
func agentFormats(permitted []string) []string {
	if len(permitted) == 0 {
		return []string{"raw", "gpt", "qcow2", "iso"}
	}
	if slices.Contains(permitted, "raw") && !slices.Contains(permitted, "gpt") { // the agent's name for a raw image with a partition table
		return append(slices.Clip(permitted), "gpt")
	}
	return permitted
}

// heartbeat handles an agent's heartbeat (spec agent.md section 3). The path or the argument node_ident names the node.
func heartbeat(r *request) error {
	known := []string{"callback_url", "agent_version", "agent_token", "agent_verify_ca", "agent_status", "agent_status_message"}
	if len(r.params) == 0 {
		known = append(known, "node_ident")
	}
	args, err := r.arguments(known...)
	if err != nil {
		return err
	}
	text := map[string]string{}
	for k, v := range args {
		s, ok := v.(string)
		if v != nil && !ok {
			return invalid("Expected string for %s: %s", k, wire.Shown(v))
		}
		if most := cmp.Or(heartbeatLimits[k], 255); len(s) > most {
			return invalid("%s has %d bytes: wanted at most %d.", k, len(s), most)
		}
		text[k] = s
	}
	for k, since := range map[string]int{"agent_version": 36, "agent_token": agentTokenSince, "agent_verify_ca": 68, "agent_status": 72, "agent_status_message": 72} {
		if text[k] != "" && since > r.minor() {
			return invalid("Field %q not recognized in this API version: wanted 1.%d or later.", k, since)
		}
	}
	u, err := url.Parse(text["callback_url"])
	hasHost := err == nil && u.Host != ""
	switch {
	case !hasHost || u.Scheme != "http" && u.Scheme != "https":
		return invalid("callback_url is no http or https URL: the agent's commands are taken there.")
	case text["agent_token"] == "":
		return invalid("Agent token is required for heartbeat processing.")
	}
	ident := text["node_ident"]
	if len(r.params) > 0 {
		ident = r.param(0)
	} else if ident == "" {
		return invalid("Missing mandatory parameter: node_ident")
	}
	beat := node.Heartbeat{Callback: text["callback_url"], Version: text["agent_version"], Token: text["agent_token"], Certificate: text["agent_verify_ca"]}
	n, err := r.agentsNode(ident, beat)
	if err != nil {
		return err
	}
	if u.Scheme != "https" && r.s.cfg.Guards.AgentTLS {
		return invalid("TLS is required by configuration: callback_url is no https URL. Use a ramdisk whose agent has TLS on, or set agent.require_tls to false.")
	}
	// With an open intent the owner may be about to wait for this heartbeat, so it gets it.
	if news, err := beat.Check(n, time.Now()); err == nil && !news && n.Intent == nil {
		if n.Standby != nil { // the owner keeps the time in memory; if it misses the heartbeat, the worst result is a boot
			_, _ = r.do(n.UUID, beat)
		}
		r.unchanged = true
	} else if err := r.outlastTakeover(func() error { _, err := r.do(n.UUID, beat); return err }); err != nil {
		return err
	}
	r.empty(http.StatusAccepted)
	return nil
}

// agentsNode finds the node of a heartbeat. Where callers must sign in to see nodes, one without the token gets the same answer for every
// name, and from the replica: the owner's refusals would show that the node exists.
func (r *request) agentsNode(ident string, beat node.Heartbeat) (*node.Node, error) {
	n, err := r.findNode(ident)
	if !r.s.auth.Required {
		return n, err
	}
	if err != nil {
		n = &node.Node{} // it has no token
	}
	_, err = beat.Check(n, time.Now())
	return n, err
}
