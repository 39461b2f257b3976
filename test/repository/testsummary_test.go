// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheSummaryKeepsFailuresAndTheExitCode(t *testing.T) {
	const quiet = `printf 'ok  \tferrite/a\t1s\n?   \tferrite/b\t[no test files]\n';`
	for _, c := range []struct {
		goTest string
		status int
		want   string
	}{
		{quiet, 0, `^PASSED: the tests of 1 packages passed and those of 0 failed, in \d+ s\.\n$`},
		{
			quiet + `printf ' the cause\nFAIL\tferrite/c\t1s\n'; exit 1`, 1,
			`^ the cause\nFAIL\tferrite/c\t1s\nFAILED: the tests of 1 packages passed and those of 1 failed.*\n$`,
		},
		{`printf 'no such flag' >&2; exit 2`, 2, `^no such flag\nFAILED: .*\n$`},
	} {
		script := exec.CommandContext(t.Context(), "../../scripts/test-summary", "sh", "-c", c.goTest, "ferrite/a")

		out, err := script.CombinedOutput()

		require.NotNil(t, script.ProcessState, "%v", err)
		assert.Equal(t, c.status, script.ProcessState.ExitCode())
		assert.Regexp(t, c.want, string(out))
	}
}
