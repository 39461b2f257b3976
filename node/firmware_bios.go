// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"time"

	"ferrite/internal/text/redact"
)

// BIOSSetting is a setting of a machine's BIOS. Fields that the driver does not know are zero or nil.
type BIOSSetting struct {
	Name, Value          string
	Type                 string   // "Enumeration", "String", "Integer", "Boolean", "Password"
	Allowed              []string // values of an enumeration
	Lower, Upper         *int     // of an integer
	Shortest, Longest    *int     // of a string
	ReadOnly, Reset      *bool    // it cannot be changed; a change needs a reboot
	Unique               *bool    // no other machine has this value
	CreatedAt, UpdatedAt time.Time
}

// WithoutSecret returns the setting as it is stored and shown: a password is masked, and so are the secrets of a URL.
func (s BIOSSetting) WithoutSecret() BIOSSetting {
	if s.Value != "" && (s.Type == "Password" || SecretSetting(s.Name)) {
		s.Value = Masked
	}
	s.Value = redact.URLSecrets(s.Value)
	return s
}
