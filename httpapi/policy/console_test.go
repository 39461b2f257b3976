// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestConsoleAccess(t *testing.T) {
	for setting, want := range map[string]string{
		"": "-www-w", "reader:read": "rwww-w", "Operator:READ": "-rww-r", "admin:read": "-rrw-r", "admin:none service:none": "------",
	} {
		rules, err := New(Settings{ConsoleAccess: strings.Fields(setting)})
		require.NoError(t, err)
		got := ""
		for _, persona := range strings.Fields("reader@system operator@system admin@system service@system admin@lessee member@owner") {
			who, _ := rules.Persona(persona)
			switch node := (Target{Owner: "owner", Lessee: "lessee"}); {
			case ConsoleWrite.Allows(who, node):
				got += "w"
			case ConsoleRead.Allows(who, node):
				got += "r"
			default:
				got += "-"
			}
		}
		assert.Equal(t, want, got, setting)
	}
	for _, setting := range []string{"reader", "guest:read", "reader:all", "reader@p:read", "reader:write admin:read", "reader:read reader:none"} {
		_, err := New(Settings{ConsoleAccess: strings.Fields(setting)})
		require.ErrorContains(t, err, "console_access", setting)
	}
}
