// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package configdrive

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"ferrite/internal/text/textfile"
)

// KeysIgnored says why an instance with this user data gives no login to the SSH keys of its meta data; "" = no reason is known.
func KeysIgnored(userData string) string {
	text := []byte(strings.TrimPrefix(userData, textfile.Mark))
	if !cloudConfig.Match(text) {
		if !isUserData(text) && talos.Match(text) {
			return "Talos has no SSH server"
		}
		return ""
	}
	var config map[string]any
	if lookalike.Match(text) || yaml.Unmarshal(text, &config) != nil {
		return ""
	}
	users, listed := config["users"]
	_, renamed := config["user"] // cloud-init then creates the default user under that name
	switch {
	case config["allow_public_ssh_keys"] == false:
		return `the user data has "allow_public_ssh_keys: false": remove that line`
	case !listed || renamed || hasDefaultUser(users):
		return ""
	case config["disable_root"] == false:
		return "" // root gets the keys
	}
	return `they are for the image's default user, whom "users:" in the user data leaves out: add "- default" to that list`
}

// hasDefaultUser reports whether a value of "users", in any form that cloud-init takes, includes the image's default user.
func hasDefaultUser(users any) bool {
	switch u := users.(type) {
	case string:
		return slices.ContainsFunc(strings.Split(u, ","), func(name string) bool { return strings.TrimSpace(name) == "default" })
	case map[string]any:
		return u["default"] != nil && u["default"] != false
	case []any:
		return slices.ContainsFunc(u, func(entry any) bool {
			if user, ok := entry.(map[string]any); ok {
				return user["name"] == nil || user["name"] == "default"
			}
			return hasDefaultUser(entry)
		})
	}
	return false
}
