// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"fmt"
	"slices"
	"strings"
)

// The rules of serial consoles, before console_access changes them.
var (
	ConsoleRead  = Must("node:console:read")
	ConsoleWrite = Must("node:console:write")
	ConsoleLog   = Must("node:console:log")
)

var consoleRights = []string{"none", "read", "write"}

// consoleRows reads ROLE:RIGHT entries. A role that is not named keeps its default, unless a higher role has less
// or a lower role has more.
func consoleRows(entries []string) (map[*Rule]*Rule, error) {
	rows := map[*Rule]*Rule{}
	for i, base := range []*Rule{ConsoleRead, ConsoleWrite} {
		rule, denied, granted := *base, None, Admin+1 // the highest role without the right, and the lowest with it
		for _, entry := range entries {
			name, right, _ := strings.Cut(strings.ToLower(strings.ReplaceAll(entry, " ", "")), ":")
			who, known := ParsePersona(name + "@system")
			switch level := slices.Index(consoleRights, right); {
			case !known || !who.System || level < 0:
				return nil, fmt.Errorf("console_access has %q: wanted ROLE:RIGHT, with reader, operator, member, manager, admin or service, and none, read or write", entry)
			case who.Service && level <= i:
				rule.Service = NoService
			case who.Service:
			case level <= i:
				denied = max(denied, who.Role)
			default:
				granted = min(granted, who.Role)
			}
		}
		if denied >= granted {
			return nil, fmt.Errorf("console_access lets %s %s, but not %s: a role includes the rights of the roles below it", granted, consoleRights[i+1], denied)
		}
		if rule.System = max(min(rule.System, granted), denied+1); rule.System > Admin {
			rule.System = None
		}
		rule.Owner = rule.System
		if rule != *base {
			rows[base] = &rule
		}
	}

	if read := rows[ConsoleRead]; read != nil {
		rows[ConsoleLog] = read
	}
	return rows, nil
}
