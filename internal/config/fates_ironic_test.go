// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

// listOptions prints the section, name and type of each option of the installed Ironic, and whether it repeats.
const listOptions = `
from ironic.conf import opts
for group, options in opts.list_opts():
    for o in options:
        print(getattr(group, "name", group), o.dest, type(o.type).__name__, o.multi)
`

func TestTheTableHasEveryOptionOfTheInstalledIronic(t *testing.T) {
	slow.Test(t, "it needs Debian's python3-ironic")
	if exec.CommandContext(t.Context(), "/usr/bin/python3", "-c", "import ironic").Run() != nil {
		t.Skip("python3-ironic is not installed")
	}
	out, err := exec.CommandContext(t.Context(), "/usr/bin/python3", "-c", listOptions).Output()
	require.NoError(t, err)
	require.Greater(t, strings.Count(string(out), "\n"), 500)

	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		at, kind := place{fields[0], fields[1]}, fields[2]
		o := findIronic(at.key())
		if !assert.NotNil(t, o, line) {
			continue
		}

		assert.Contains(t, o.places(), at)
		assert.Equal(t, fields[3] == "True", o.kind.repeats(), line)
		assert.Equal(t, kind == "Boolean", o.kind == onOff, line)
		if o.fate == isHonored { // the types of some others have changed since
			assert.Equal(t, kind == "Integer" || kind == "Port" || kind == "Float", o.kind.isNumber(), line)
		}
	}
}
