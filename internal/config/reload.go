// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import "strings"

// Changed lists the keys whose values differ, in the table's order: those that a running conductor can apply, and those
// that need a restart. Settings without effect are left out.
func Changed(from, to *Config) (live, restart []string) {
	for _, o := range Options {
		if o.Note != "" || from.String(o.Key) == to.String(o.Key) && from.unset(o) == to.unset(o) {
			continue
		}
		// Whether there is TLS at all is decided when a port is opened.
		begins := strings.Contains(o.Key, "tls_") && (from.String(o.Key) == "" || to.String(o.Key) == "")
		if o.Reload != "" && !begins {
			live = append(live, o.Key)
		} else {
			restart = append(restart, o.Key)
		}
	}
	return live, restart
}
