// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node"
)

// Joins admits new conductors by token. Its errors are *node.Error or the store's.
type Joins interface {
	CreateToken(ctx context.Context, ttl time.Duration, creator JoinCreator) (JoinToken, error)
	// RevokeTokens removes the unused tokens that ends picks.
	RevokeTokens(ctx context.Context, ends func(JoinOrigin) bool) error
	// Redeem spends a token unless check, which it calls after a read index, refuses.
	Redeem(ctx context.Context, r JoinRequest, check func(JoinOrigin) error) (JoinGrant, error)
}

// JoinCreator is the admin who has created a join token.
type JoinCreator = apitoken.Creator

// JoinOrigin says where a join token comes from.
type JoinOrigin = auth.JoinOrigin

// JoinToken is the answer to POST /v1/x/cluster/tokens.
type JoinToken struct {
	Token   string    `json:"token"`
	URL     string    `json:"url"`
	Expires time.Time `json:"expires_at"`
}

// JoinRequest is the body of POST /v1/x/cluster/join.
type JoinRequest struct {
	Secret     string `json:"secret"` // the last part of a token
	Name       string `json:"name"`
	Address    string `json:"address"`
	GossipPort string `json:"gossip_port,omitempty"`
}

// JoinGrant is the answer to a JoinRequest. It contains the cluster's keys.
type JoinGrant struct {
	Settings map[string]string `json:"settings"`
	Files    map[string][]byte `json:"files"`             // by the setting that names each
	Omitted  []string          `json:"omitted,omitempty"` // settings that could not be adapted to the new host
}

// MaxJoinTokenTTL is the longest life of a join token.
const MaxJoinTokenTTL = 24 * time.Hour

const (
	defaultTokenTTL = 15 * time.Minute
	maxJoinRequest  = 4 << 10 // bytes
)

var manageJoins = policy.Must("secrets:manage")

func joinRoutes() []route {
	return []route{{
		method: post, path: "/x/cluster/tokens", rule: manageJoins, handle: createJoinToken, local: true,
		doc: openapi.Call("Create a join token", http.StatusOK, openapi.Object("ttl", "string"), openapi.For[JoinToken]("JoinToken")),
	}, {
		method: del, path: "/x/cluster/tokens", rule: manageJoins, handle: strict(revokeJoinTokens), local: true,
		doc: openapi.NoContent("Revoke all unused join tokens", nil),
	}, {
		method: post, path: "/x/cluster/join", handle: joinCluster, local: true, // public (isPublic), so it names no rule
		doc: openapi.Call("Exchange a join token for keys and settings", http.StatusOK,
			openapi.Object("secret!", "string", "name!", "string", "address!", "string", "gossip_port", "string"),
			openapi.Object("settings!", "object", "files!", "object", "omitted", "array of string")),
	}}
}

// isJoin reports whether a path is the route that a join token authenticates, instead of a user.
func isJoin(segs []string) bool {
	return len(segs) == 3 && segs[0] == "x" && segs[1] == "cluster" && segs[2] == "join"
}

// withJoins runs one call of Joins, whose answer no cache may keep.
func (r *request) withJoins(call func(context.Context, Joins) error) error {
	if r.s.cfg.Joins == nil {
		return refuse(node.Conflict, "This conductor does not accept join tokens: start it with allow_join, which \"ferrite cluster init\" sets (docs/guides/CLUSTER.md).")
	}
	r.header("Cache-Control", "no-store")
	ctx, cancel := r.waitContext()
	defer cancel()
	return call(ctx, r.s.cfg.Joins)
}

// createJoinToken is POST /v1/x/cluster/tokens with an optional {"ttl": "15m"}.
func createJoinToken(r *request) error {
	args, err := r.arguments("ttl")
	if err != nil {
		return err
	}
	if r.via.IsProgram() { // A7
		return refuse(node.Forbidden, `A token cannot create join tokens, which hand out the cluster's keys. Sign in with a password, or with "ferrite login".`)
	}
	ttl := defaultTokenTTL
	if v, ok := args["ttl"]; ok {
		text := fmt.Sprint(v)
		if ttl, err = time.ParseDuration(text); err != nil || ttl < time.Second || ttl > MaxJoinTokenTTL {
			return invalid("Invalid ttl: wanted a duration from 1s to 24h, like \"15m\"; found %.40q.", text)
		}
	}
	r.tell("action", "create join token", "ttl", ttl.String())
	return r.withJoins(func(ctx context.Context, j Joins) error {
		token, err := j.CreateToken(ctx, ttl, r.s.auth.JoinCreator(r.user, r.via))
		if err != nil {
			return err
		}
		return r.document(token)
	})
}

// revokeJoinTokens is DELETE /v1/x/cluster/tokens.
func revokeJoinTokens(r *request) error {
	r.tell("action", "revoke join tokens")
	return r.withJoins(func(ctx context.Context, j Joins) error {
		if err := j.RevokeTokens(ctx, func(JoinOrigin) bool { return true }); err != nil {
			return err
		}
		r.empty(http.StatusNoContent)
		return nil
	})
}

// revokeBlockedJoins removes the join tokens of blocked persons. A join refuses those anyway,
// but not after the block has been lifted.
func (s *Server) revokeBlockedJoins(ctx context.Context) {
	if s.cfg.Joins == nil {
		return
	}
	if err := s.cfg.Joins.RevokeTokens(ctx, s.auth.Company.BlocksJoin); err != nil {
		s.cfg.Logger.Warn("the join tokens of a blocked person are refused, but could not be removed",
			"error", err, "next", `run "ferrite cluster token --revoke"`)
	}
}

// joinCluster is POST /v1/x/cluster/join (A4). It ignores unknown fields, so that a newer version can join.
func joinCluster(r *request) error {
	var q JoinRequest
	if body := r.ctx.PostBody(); len(body) > maxJoinRequest || json.Unmarshal(body, &q) != nil || q.Secret == "" {
		return invalid("Invalid join request: wanted a JSON object of up to %d bytes with the strings secret, name and address.", maxJoinRequest)
	}
	r.tell("action", "join", "conductor", q.Name, "address", q.Address)
	return r.withJoins(func(ctx context.Context, j Joins) error {
		grant, err := j.Redeem(ctx, q, func(origin JoinOrigin) error { return r.s.auth.CheckJoin(origin, manageJoins) })
		if err != nil {
			return err
		}
		return r.document(grant)
	})
}
