// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"slices"
	"strings"

	"ferrite/internal/text/redact"
	"ferrite/node"
)

// HoldsSecret reports whether a value has a secret at any depth, or the API has masked or withheld one. An export leaves it out.
func HoldsSecret(value any) bool {
	switch v := value.(type) {
	case string:
		masked := v == node.Masked || strings.Contains(v, node.Masked) && strings.Contains(v, "://")
		return masked || strings.HasPrefix(v, "** Redacted") || redact.HasURLSecret(v)
	case []any:
		return slices.ContainsFunc(v, HoldsSecret)
	case map[string]any:
		for key, member := range v {
			if LooksSecret(key) || HoldsSecret(member) {
				return true
			}
		}
	}
	return false
}
