// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"encoding/json"

	"ferrite/httpapi"
	"ferrite/httpapi/policy"
)

const policyFile = "oslo_policy.policy_file"

// passOnPolicy gives a newcomer the rules in force as one file. They may come from several, which no setting need name.
func passOnPolicy(g *httpapi.JoinGrant, files policy.Files) {
	if len(files.Entries) == 0 {
		return
	}

	rules := map[string]any{}
	for name, e := range files.Entries {
		rules[name] = e.Value
	}
	g.Files[policyFile], _ = json.MarshalIndent(rules, "", "  ") // texts and lists of texts always encode
}

func (s *Sponsor) policyInForce() policy.Files {
	if s.PolicyNow == nil {
		return s.Policy
	}
	return s.PolicyNow()
}
