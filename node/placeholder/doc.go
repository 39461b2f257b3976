// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package placeholder recognizes the texts that manufacturers leave in the fields of SMBIOS, FRU and Redfish that they have not filled in.
package placeholder

import (
	"slices"
	"strings"
)

var known = []string{
	"0123456789", "123456789", "1234567890", "default string", "n/a", "na", "none", "not applicable", "not available", "not specified", "null",
	"nil", "not present", "undefined", "version not available",
	"system manufacturer", "system product name", "system serial number", "to be filled by o.e.m.", "unknown",
}

// Drop returns a text without its padding, or "" if it is a placeholder.
func Drop(text string) string {
	text = strings.TrimSpace(text)
	if strings.Trim(text, ".-_0* ") == "" || slices.Contains(known, strings.ToLower(text)) {
		return ""
	}
	return text
}
