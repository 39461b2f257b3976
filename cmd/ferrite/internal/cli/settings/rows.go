// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"slices"
	"strings"

	"ferrite/cluster/conductor"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/config"
	"ferrite/internal/text/redact"
)

// inEffect fills in the effective value of an empty setting.
func inEffect(r config.Row, c *conductor.Config) config.Row {
	if r.Value != "" {
		return r
	}
	if kind, ok := strings.CutPrefix(r.Key, "enabled_"); ok {
		r.Value = strings.Join(c.Policy.Enabled[strings.TrimSuffix(kind, "_interfaces")], ",")
	}
	if kind, ok := strings.CutPrefix(r.Key, "default_"); ok && strings.HasSuffix(kind, "_interface") && r.Note == "" {
		r.Note = "the first enabled one that the hardware type knows"
	}
	if r.Key == "name" {
		r.Value = c.Name
	}
	return r
}

// Hidden stands for a password.
const Hidden = "******"

// isSecret reports whether all of a setting's value is hidden. A transport_url has a password for each of its hosts.
func isSecret(key string) bool {
	endings := []string{"password", "secret", "join_token", "transport_url"}
	return slices.ContainsFunc(endings, func(ending string) bool { return strings.HasSuffix(key, ending) })
}

// MaskRow masks the secrets in a setting.
func MaskRow(r config.Row) config.Row {
	r.Value = cmdutil.WithoutPassword(r.Value)
	if strings.HasSuffix(r.Key, "_by_arch") { // its pairs are no URLs
		pairs := strings.Split(r.Value, ",")
		for i, pair := range pairs {
			pairs[i] = redact.URLSecrets(pair)
		}
		r.Value = strings.Join(pairs, ",")
	}
	if isSecret(r.Key) && r.Value != "" {
		r.Value = Hidden
	}
	return r
}

// Rows returns the settings that were given, or all, with their effective values and sources and without secrets.
func Rows(s *config.Config, c *conductor.Config, all bool) []config.Row {
	rows := []config.Row{}
	for _, r := range s.Effective() {
		if all || s.Given(r.Key) {
			rows = append(rows, MaskRow(inEffect(r, c)))
		}
	}
	return rows
}
