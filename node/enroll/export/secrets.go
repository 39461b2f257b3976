// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package export

import (
	"maps"
	"slices"
	"strings"

	"ferrite/node/enroll"
)

// Omitted is the set of the fields and members that were left out, like driver_info.ipmi_password.
type Omitted map[string]bool

// Strip removes each field or member of a node or port that holds a secret, or that the API has masked or withheld. A member goes
// whole, because a part of it could mean something else.
func (o Omitted) Strip(resource map[string]any) {
	for field, value := range resource {
		if value == nil {
			continue
		}
		object, isObject := value.(map[string]any)
		if isSecretMember(field, value) || !isObject && enroll.HoldsSecret(value) {
			o[field] = true
			delete(resource, field)
		}
		for key, member := range object {
			if enroll.LooksSecret(key) || enroll.HoldsSecret(member) {
				o[field+"."+key] = true
				delete(object, key)
			}
		}
	}
}

// Names returns the set in order.
func (o Omitted) Names() []string { return slices.Sorted(maps.Keys(o)) }

// isSecretMember reports whether a field is a member that was asked for by name, like extra.bios_pw, and seems to hold a secret.
func isSecretMember(field string, value any) bool {
	_, key, isMember := strings.Cut(field, ".")
	return isMember && value != nil && enroll.LooksSecret(key)
}
