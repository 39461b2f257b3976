// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/service/serve"
)

func TestServeHelpShowsTheSettingsOfAFirstCluster(t *testing.T) {
	settings := func(help string) int { return strings.Count(help, "\n  --") }
	short := succeeds(t, "serve --help")
	full := succeeds(t, "serve --help --help-all")

	assert.Equal(t, 27, settings(short))
	assert.Contains(t, short, "\nCluster:\n  --cluster-key-file ")
	assert.NotContains(t, short, "\nIPMI:", "a subject without settings")
	assert.Contains(t, short, fmt.Sprintf(`"ferrite serve --help-all" also lists the other %d.`, settings(full)-settings(short)))
	assert.NotContains(t, full, "also lists the other")

	assert.NotContains(t, short, "--scrub-rate-mb")
	assert.Contains(t, succeeds(t, "__complete serve --scrub"), "--scrub-rate-mb")
}

func TestServeHelpAllListsEachFlagOnceUnderItsSubject(t *testing.T) {
	c := serve.New(&cmdutil.Env{})
	help := succeeds(t, "serve --help-all --config no-such-file")
	c.Flags().VisitAll(func(f *pflag.Flag) {
		want := 1
		if f.Hidden {
			want = 0
		}
		assert.Equal(t, want, strings.Count(help, "  --"+f.Name+" "), f.Name)
	})
	for title, line := range map[string]string{
		"General":           `--log-level choice .*\(debug\|info\|warn\|error; default info\)`,
		"API and dashboard": `--api-max-limit integer .*\(default 1000\)`,
		"Users and access":  `--api-disallow-clean-steps list `,
		"Cleaning":          `--deploy-erase-devices-priority integer [^(]*\n`,
		"IPMI":              `--ipmi-rate integer .*0 = no limit`,
	} {
		assert.Regexp(t, "\n"+title+":\n(  .*\n)*  "+line, help)
	}
}
