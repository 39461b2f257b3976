// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"encoding/json"
	"time"

	"ferrite/httpapi/policy"
)

// linkHolder is the person who has asked for a link that needs no further credentials.
type linkHolder struct {
	Via  Identity
	Role policy.Role
}

// SealHolder returns a text for such a link, by which HolderKeepsRights ends it with the rights of its person. It is "" for other callers.
func (s *Strategy) SealHolder(id Identity, who policy.Principal, expires time.Time) string {
	if id.Person == nil {
		return ""
	}
	text, _ := json.Marshal(linkHolder{id, who.Role}) // it always encodes
	return s.Company.signer.Seal(expires, string(text))
}

// HolderKeepsRights reports whether a text of SealHolder is genuine, and its person has lost no rights since.
func (s *Strategy) HolderKeepsRights(text string) bool {
	if s.Company == nil {
		return false
	}
	var h linkHolder
	if json.Unmarshal([]byte(s.Company.signer.Unseal(text, time.Now())), &h) != nil || h.Via.Person == nil {
		return false
	}
	who, _ := s.Present(h.Via)
	return who.Role >= h.Role
}
