// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/policyfile"
	"ferrite/httpapi/policy"
)

// ReadPolicyFiles returns the rules of some files of oslo.policy, the weakest of which comes first.
func ReadPolicyFiles(paths []string) (map[string]policy.Entry, error) { return policyfile.Read(paths) }

// newPolicy applies the settings to the table. As in Ironic, policy files count only with Keystone.
func newPolicy(c *Config) (*policy.Policy, error) {
	if c.Tokens == nil {
		c.PolicyFiles = policy.Files{}
	}
	return policy.New(policy.Settings{ConsoleAccess: c.ConsoleAccess, ReserveEnrollment: !c.Guards.OwnNodes, Files: c.PolicyFiles})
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
	shown := policyInForce{
		Conductor:  cfg.Members.Self(),
		Files:      append([]string{}, cfg.PolicyFiles.Paths...),
		Digest:     cfg.PolicyFiles.Digest(),
		Rules:      r.s.policy.Changes(),
		Findings:   append([]policy.Finding{}, cfg.PolicyFiles.Findings()...),
		Conductors: []PolicyPeer{},
	}
	if cfg.PolicyPeers != nil {
		shown.Conductors = append(shown.Conductors, cfg.PolicyPeers()...)
	}

	r.validator.volatile = true
	return r.document(shown)
}
