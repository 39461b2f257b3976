// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"

	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/cmd/ferrite/internal/serve"
)

func TestServeHelpListsEachFlagOnceUnderItsSubject(t *testing.T) {
	c := serve.New(&cmdutil.Env{})
	help := c.UsageString()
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
