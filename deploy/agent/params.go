// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/text/prose"
)

// known are the parameters that every agent with a token takes for its synchronous commands. One that it does not know
// makes an agent fail at each list of commands from then on, until it restarts (spec agent.md section 4).
var known = map[string][]string{
	"clean.get_clean_steps":       {"node", "ports"},
	"deploy.get_deploy_steps":     {"node", "ports"},
	"service.get_service_steps":   {"node", "ports"},
	"standby.get_partition_uuids": {},
	"standby.sync":                {},
	"rescue.finalize_rescue":      {"rescue_password", "hashed"},
	"log.collect_system_logs":     {},
	"system.lockdown":             {},
	"poll.get_hardware_info":      {},
	"poll.set_node_info":          {"node_info"},
}

// check refuses parameters that would break an agent. Commands of a site's own ramdisk pass.
func check(name string, params map[string]any) error {
	ext, command, ok := strings.Cut(name, ".")
	if !ok || !plain(ext) || !plain(command) {
		return fmt.Errorf("the command is %q: wanted EXTENSION.COMMAND, like standby.sync", clip(name, 60))
	}
	may, listed := known[name]
	for p := range params {
		if listed && !slices.Contains(may, p) {
			return fmt.Errorf("parameter %q: older agents do not know it, and stop telling their commands when they get it; wanted one of %s", p, prose.OneOf(may))
		}
	}
	return nil
}
