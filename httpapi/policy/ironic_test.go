// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// unlikeIronic are the rules that differ from Ironic's rule of the same name.
var unlikeIronic = map[string]string{
	// These include Ironic's separate self_owned_node rules.
	"node:create": "admin | admin | - | system, owner",
	"node:delete": "admin | admin | - | -",
	// Ironic allows any project, which then becomes the owner. There is no lessee.
	"allocation:create": "member | member | - | -",
	"runbook:create":    "member | manager | - | system, owner",
	// An attached image can boot, so a lessee needs the role that may deploy.
	"node:vmedia:attach": "member | member | manager | system",
	"node:vmedia:detach": "member | member | manager | system",
}

func TestRulesMatchIronicDefaults(t *testing.T) {
	text, err := os.ReadFile("testdata/ironic.txt")
	require.NoError(t, err)
	for line := range strings.Lines(string(text)) {
		if line[0] == '#' {
			continue
		}
		name, want, _ := strings.Cut(strings.TrimSpace(line), " | ")
		if ours, differs := unlikeIronic[name]; differs {
			want = ours
		}
		r := Must(name)
		assert.Equal(t, want, fmt.Sprintf("%s | %s | %s | %s", r.System, r.Owner, r.Lessee, r.Service), name)
	}
}
