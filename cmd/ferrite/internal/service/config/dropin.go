// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/config"
	"ferrite/internal/text/prose"
)

// dropInName sorts after the site's own files, so that its lines win.
const dropInName = "ironic.conf.d/zz-ferrite.conf"

// printDropIn prints nothing but the file, so that it can be redirected.
func printDropIn(c *cobra.Command) error {
	s, err := settings.Load(c)
	if err != nil {
		return err
	}

	_, err = fmt.Fprint(c.OutOrStdout(), config.DropIn(slices.Concat(s.Gaps(), s.IronicDefaults())))
	return err
}

// printMissing prints the lines of the drop-in file that the settings lack, and how to add them.
func printMissing(c *cobra.Command, s *config.Config, warnings int) {
	gaps := s.Gaps()
	all := slices.Concat(gaps, s.IronicDefaults())
	if len(all) == 0 {
		return
	}

	out := c.OutOrStdout()
	for _, gap := range gaps {
		fmt.Fprintln(out, "missing:", ui.Plain(gap.Problem))
	}

	fmt.Fprintln(out)
	for line := range strings.SplitSeq(config.DropIn(all), "\n") {
		fmt.Fprintln(out, strings.TrimRight("    "+ui.Plain(line), " "))
	}

	advice := "add these lines, for example by repeating the command with --drop-in > " + dropInName
	if file := existingDropIn(settings.Named(c)); file != "" {
		advice = "add these lines to " + ui.Plain(file) + "; if it has them already, read the warnings above"
	}

	if len(gaps) == 0 {
		fmt.Fprintln(out, "note: to restore Ironic's defaults,", advice)
		return
	}
	fmt.Fprintf(out, "incomplete: %s; %s\n", prose.Count(warnings, "warning"), advice)
}

// existingDropIn returns the drop-in beside a named file or in the working folder, which a redirection would overwrite; "" = there is none.
func existingDropIn(named []string) string {
	for _, beside := range slices.Concat(named, []string{"."}) {
		file := filepath.Join(filepath.Dir(beside), dropInName)
		if _, err := os.Stat(file); err == nil {
			return file
		}
	}
	return ""
}
