// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"ferrite/cluster/conductor"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/config"
	"ferrite/internal/text/prose"
)

// New returns the command "ferrite config".
func New(env *cmdutil.Env) *cobra.Command {
	return cmdutil.Group("config", "Show and check the settings of \"ferrite serve\"",
		"Show and check the settings of \"ferrite serve\". Both commands take its flags, its environment and its file.",
		"  ferrite config show --effective\n  ferrite config check --config ferrite.yaml", newShow(env), newCheck(env))
}

func newShow(env *cmdutil.Env) *cobra.Command {
	var effective bool
	var output string
	c := &cobra.Command{
		Use: "show", Short: "Print settings and where they come from", Args: cmdutil.NoArgs,
		Long: `Print the settings that were set, and where they come from; with --effective all settings, defaults included.
The YAML output is a file for --config, without the passwords, which are not shown.`,
		Example: "  ferrite config show --effective\n" +
			"  ferrite config show --config ferrite.yaml --sync-power-state-interval 30s\n" +
			"  ferrite config show --effective -o yaml > ferrite.yaml",
		RunE: func(c *cobra.Command, _ []string) error {
			s, err := settings.Load(c)
			if err != nil {
				return err
			}
			cc, err := settings.Conductor(s, env.Version)
			if err != nil {
				return err
			}
			switch rows := settings.Rows(s, &cc, effective); output {
			case "table":
				return rowsAsTable(c, rows)
			case "yaml":
				return rowsAsYAML(c, rows)
			default:
				return ui.Encode(c.OutOrStdout(), rows, output)
			}
		},
	}
	settings.Bind(c)
	settings.Hide(c)
	c.Flags().BoolVar(&effective, "effective", false, "all settings, not only those that were set")
	cmdutil.OutputFlag(c, &output, "table", "yaml", "json")
	return c
}

func newCheck(env *cmdutil.Env) *cobra.Command {
	var dropIn bool
	c := &cobra.Command{
		Use: "check", Short: "Check settings without starting anything", Args: cmdutil.NoArgs,
		Long: `Check flags, environment and file as "ferrite serve" would, without starting anything. It also reads the files that the
settings name and reports ignored lines, such as a user without a bcrypt hash. Each error names the key, the value, its
source and the allowed values. An option of Ironic's that restricts something and has no effect here is an error too, and so is an
inspection rule that can never work, although "ferrite serve" only warns of them. The exit code is 2 if there is an error.
For each option of Ironic's that has another name here, it says which key it became. It warns of each default that this
site would notice because it is not Ironic's. With several files, it lists them in their order, each with the keys that it gives.

If no client could reach the conductor or no machine could boot from it, the check prints the lines that are missing, and
ends with "incomplete" instead of "ok". The exit code is still 0, because a site may have servers of its own for that.
It also prints the lines that restore Ironic's defaults. Once you have saved them, each warning names a real difference.
The last line counts the warnings.`,
		Example: "  ferrite config check --config ferrite.yaml\n" +
			"  ferrite config check --config ironic.conf --drop-in > " + dropInName,
		RunE: func(c *cobra.Command, _ []string) error {
			if dropIn {
				return printDropIn(c)
			}

			var cc conductor.Config
			var files []settings.FileCheck
			s, err := settings.Load(c)
			if err == nil {
				cc, err = settings.Conductor(s, env.Version)
			}
			if err == nil {
				if files, err = settings.CheckFiles(s); err != nil {
					err = cmdutil.Usage(err)
				}
				for _, f := range files {
					if f.Err != nil {
						err = errors.Join(err, cmdutil.Usage(f.Err))
					}
				}
			}
			if s != nil {
				err = errors.Join(err, settings.CheckConfirmed(c, s))
				ofPolicy, _ := settings.PolicyFindings(s)
				for _, what := range slices.Concat(s.Unenforced(), settings.RuleFlaws(s), ofPolicy) {
					err = errors.Join(err, cmdutil.Usage(errors.New(what)))
				}
			}
			if err != nil {
				lines := strings.Split(strings.TrimSpace(err.Error()), "\n")
				if s != nil { // a site's own file often has a restriction, which must not hide the rest
					warnings := printWarnings(c, s)
					printOrigins(c, s)
					printMissing(c, s, warnings)
				}
				if len(lines) == 1 {
					return err
				}
				for _, l := range lines {
					fmt.Fprintln(c.ErrOrStderr(), "ferrite:", l)
				}
				return cmdutil.Usagef("%d errors in the settings", len(lines))
			}
			warnings := printWarnings(c, s)
			printOrigins(c, s)
			for _, what := range s.Taken() {
				fmt.Fprintln(c.OutOrStdout(), "taken:", what)
			}
			for _, note := range s.Notes()[len(s.Losses()):] {
				fmt.Fprintln(c.OutOrStdout(), "note:", note)
			}
			for _, f := range files {
				for _, r := range f.Remarks {
					fmt.Fprintf(c.OutOrStdout(), "note: %s %s, %s\n", f.Setting, f.File, ui.Plain(r.String()))
				}
			}

			printMissing(c, s, warnings)
			if len(s.Gaps()) == 0 {
				printOK(c, len(settings.Rows(s, &cc, false)), warnings)
			}
			return nil
		},
	}
	settings.Bind(c)
	settings.Hide(c)
	c.Flags().BoolVar(&dropIn, "drop-in", false, "only print the missing lines and Ironic's defaults, as a file for ironic.conf.d")
	return c
}

// printWarnings returns how many it has printed.
func printWarnings(c *cobra.Command, s *config.Config) int {
	all := settings.Warnings(s)
	for _, what := range all {
		fmt.Fprintln(c.OutOrStdout(), "warning:", ui.Plain(what))
	}
	return len(all)
}

// printOK begins with "ok" in spite of warnings, because only that word lets a script tell it from "incomplete".
func printOK(c *cobra.Command, given, warnings int) {
	if warnings == 0 {
		fmt.Fprintf(c.OutOrStdout(), "ok: %d settings differ from their defaults or repeat them\n", given)
		return
	}
	fmt.Fprintf(c.OutOrStdout(), "ok: a conductor can start, but not everything carries over; read the %s above\n",
		prose.Count(warnings, "warning"))
}

// printOrigins shows which file has given each value, if there are several.
func printOrigins(c *cobra.Command, s *config.Config) {
	all := s.Origins()
	if len(all) < 2 {
		return
	}
	for _, o := range all {
		fmt.Fprintf(c.OutOrStdout(), "read: %s gives %s\n", ui.Plain(o.File), cmp.Or(strings.Join(o.Keys, ", "), "no value"))
	}
}

func rowsAsTable(c *cobra.Command, rows []config.Row) error {
	w := tabwriter.NewWriter(c.OutOrStdout(), 0, 4, 2, ' ', 0)
	fmt.Fprintln(w, "KEY\tVALUE\tSOURCE\tNOTE")
	for _, r := range rows {
		fmt.Fprintln(w, strings.TrimRight(strings.Join([]string{r.Key, r.Value, r.Source, r.Note}, "\t"), "\t"))
	}
	return w.Flush()
}

// rowsAsYAML writes a file for --config. Settings with a password are commented out, or the mask would be read as the password.
func rowsAsYAML(c *cobra.Command, rows []config.Row) error {
	var all []error
	for _, r := range rows {
		line := r.Key + ": " + yamlScalar(r.Value)
		if r.Note != "" {
			line += " # " + r.Note
		} else if r.Source != "default" {
			line += " # " + r.Source
		}
		if r.Value == settings.Hidden || strings.Contains(r.Value, ":xxxxx@") { // as url.URL.Redacted writes it
			line = "#" + line + "; the password is not shown"
		}
		_, err := fmt.Fprintln(c.OutOrStdout(), line)
		all = append(all, err)
	}
	return errors.Join(all...)
}

// yamlScalar is a value in YAML: numbers and switches as they are, the rest quoted.
func yamlScalar(v string) string {
	if v == "true" || v == "false" {
		return v
	}
	if n, err := strconv.Atoi(v); err == nil && strconv.Itoa(n) == v { // 0042 is a string
		return v
	}
	return strconv.Quote(v)
}
