// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"

	"ferrite/httpapi"
	"ferrite/httpapi/policy"
	"ferrite/persistence"
)

// ReadPolicyFiles returns the rules of some files of oslo.policy, the weakest of which comes first.
func ReadPolicyFiles(paths []string) (map[string]policy.Entry, error) {
	return httpapi.ReadPolicyFiles(paths)
}

// policyPeers lists the policies with which the living conductors have started.
func (c *Conductor) policyPeers() (peers []httpapi.PolicyPeer) {
	view := c.living()
	c.shelf.Scan(persistence.KindConductor, "", func(r persistence.Record) bool {
		var registered member
		text, _ := r.Value.([]byte)
		if json.Unmarshal(text, &registered) != nil {
			return true
		}

		if _, alive := view.Find(registered.Hostname); alive {
			peers = append(peers, httpapi.PolicyPeer{Name: registered.Hostname, Digest: registered.PolicyDigest})
		}
		return true
	})
	return peers
}
