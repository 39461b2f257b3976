// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"

	"ferrite/httpapi/internal/auth/policyfile"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node/inventory/wire"
)

// ReadPolicyFiles returns the rules of some files of oslo.policy, the weakest of which comes first.
func ReadPolicyFiles(paths []string) (map[string]policy.Entry, error) { return policyfile.Read(paths) }

// UsePolicyFiles replaces the rules of policy files for all later requests. As in Ironic, they count only with Keystone.
func (s *Server) UsePolicyFiles(files policy.Files) error {
	if s.cfg.Tokens == nil {
		files = policy.Files{}
	}

	next, err := policy.New(policy.Settings{ConsoleAccess: s.cfg.ConsoleAccess, ReserveEnrollment: !s.cfg.Guards.OwnNodes, Files: files})
	if err != nil {
		return err
	}

	s.policy.Store(next)
	s.encoded.Clear() // the entries of the former policy would only take up room
	return nil
}

// PolicyFiles returns those in force.
func (s *Server) PolicyFiles() policy.Files { return s.policy.Load().Files() }

var errPolicyChanged = &wire.Refusal{
	Status: http.StatusGone,
	Text:   "The policy has changed, so you may see other records. Read GET /v1/x/fleet or the list again, and watch from its revision.",
}

// superviseWatch returns the check that ends a watch when its caller's rights may have changed; nil = there is none.
func (r *request) superviseWatch() func() *wire.Refusal {
	s, session, who := r.s, r.session, r.who
	if s.cfg.Tokens == nil {
		return s.auth.Supervise(r.via, session, who)
	}

	return func() *wire.Refusal {
		if !s.policy.Load().Governs(who) {
			return errPolicyChanged
		}
		return s.auth.Ended(session)
	}
}

// PolicyPeer says which policy files a conductor obeys.
type PolicyPeer struct {
	Name   string `json:"name"`
	Digest string `json:"digest"` // "" = it runs a release that ignores them
}

// policyInForce is what one conductor has in place of the table.
type policyInForce struct {
	Conductor  string           `json:"conductor"`
	Files      []string         `json:"files"`
	Digest     string           `json:"digest"`
	Rules      []policy.Change  `json:"rules"`
	Findings   []policy.Finding `json:"findings"`
	Conductors []PolicyPeer     `json:"conductors"`
}

func policyRoutes() []route {
	return []route{{
		method: get, path: "/x/policy", rule: policy.Must("policy:get"), handle: strict(showPolicy),
		doc: openapi.OK("Show the rules that differ from the built-in policy", openapi.For[policyInForce]("PolicyInForce")),
	}}
}

// showPolicy is GET /v1/x/policy.
func showPolicy(r *request) error {
	cfg := &r.s.cfg
	inForce := r.s.policy.Load()
	shown := policyInForce{
		Conductor:  cfg.Members.Self(),
		Files:      append([]string{}, inForce.Files().Paths...),
		Digest:     inForce.Files().Digest(),
		Rules:      inForce.Changes(),
		Findings:   append([]policy.Finding{}, inForce.Files().Findings()...),
		Conductors: []PolicyPeer{},
	}
	if cfg.PolicyPeers != nil {
		shown.Conductors = append(shown.Conductors, cfg.PolicyPeers()...)
	}

	r.validator.volatile = true
	return r.document(shown)
}
