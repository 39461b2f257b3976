// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/httpapi/policy"
	"ferrite/internal/host/doctor"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
)

const policyCheck = "policy"

// policyFiles reviews this host's policy files, and compares them and those of all conductors with the ones in force.
func (e *examination) policyFiles() {
	if e.settings != nil {
		failures, warnings := settings.PolicyFindings(e.settings)
		const wanted, next = "rules that work as they are written", `see "Policy files" in docs/guides/AUTH.md`
		for _, what := range failures {
			e.add(areaSettings.Fail(policyCheck, what, wanted, next))
		}
		for _, what := range warnings {
			e.add(areaSettings.Warn(policyCheck, what, wanted, next))
		}
	}

	if e.up {
		var inForce client.Policy
		_, _ = e.api.json(e.ctx, "/v1/x/policy", &inForce) // without an answer it has no digest
		e.add(comparePolicies(inForce.Conductors)...)
		e.add(compareWithDisk(inForce, e.cfg.Name, e.cfg.Keystone.PolicyFiles)...)
	}
}

func comparePolicies(peers []client.PolicyPeer) []doctor.Finding {
	conductors := map[string][]string{} // by digest
	for _, peer := range peers {
		conductors[peer.Digest] = append(conductors[peer.Digest], peer.Name)
	}

	var parts []string
	anyFiles := false
	for _, digest := range slices.Sorted(maps.Keys(conductors)) {
		anyFiles = anyFiles || digest != "" && digest != policy.BuiltIn
		parts = append(parts, cmp.Or(digest, "a release that ignores policy files")+" on "+hostrange.Fold(conductors[digest]))
	}

	found := prose.Printable(strings.Join(parts, "; "))
	switch {
	case !anyFiles:
		return nil
	case len(parts) == 1:
		return []doctor.Finding{areaSettings.OK(policyCheck, "no difference: %s", found)}
	default:
		return []doctor.Finding{areaSettings.Warn(policyCheck, "it differs between conductors: "+found, "the same verdict from every conductor",
			"give each this release and the same policy files, and reload it")}
	}
}

// compareWithDisk reports a conductor that does not obey the files which its settings lead to.
func compareWithDisk(inForce client.Policy, conductor string, onDisk policy.Files) []doctor.Finding {
	const wanted = "that the policy files are in force"
	switch {
	case inForce.Digest == "" && !onDisk.Empty():
		return []doctor.Finding{areaSettings.Warn(policyCheck, "the conductor has not said which policy it obeys", wanted,
			"run this command as a system reader")}
	case len(onDisk.Paths) > 0 && inForce.Conductor == conductor && inForce.Digest != onDisk.Digest():
		return []doctor.Finding{areaSettings.Warn(policyCheck, "the policy files have changed since they were read", wanted,
			"reload the conductor")}
	default:
		return nil
	}
}
