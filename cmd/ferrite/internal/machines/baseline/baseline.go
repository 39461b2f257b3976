// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/prose"
	"ferrite/internal/text/textfile"
	rules "ferrite/node/inventory/baseline"
)

// New returns the command "ferrite baseline".
func New(env *cmdutil.Env) *cobra.Command {
	a := env.API()
	c := cmdutil.Group("baseline", "Keep firmware and BIOS settings as you want them",
		`A baseline names the firmware versions and BIOS settings that the nodes of a selector should have. Only "apply" changes a machine.`+cmdutil.EnvironmentHelp,
		"  ferrite baseline capture c100 r01n16 > c100.yaml\n  ferrite baseline create c100.yaml\n  ferrite baseline diff\n  ferrite baseline apply c100",
		newCapture(a), newCreate(a), newList(a), newShow(a), newDiff(a), newApply(a), newDelete(a))
	a.Bind(c.PersistentFlags())
	return c
}

func explain(err error, a *cmdutil.API) error {
	refusal, refused := errors.AsType[*client.Error](err)
	if refused && (refusal.Status == http.StatusBadRequest || refusal.Status == http.StatusNotFound) {
		return cmdutil.Reword(err, ui.Plain(refusal.Text))
	}
	return cmdutil.Explain(err, a)
}

const noBaselines = `There are no baselines: "ferrite baseline capture" writes one from a good node, and "ferrite baseline create" stores it.`

func newCapture(a *cmdutil.API) *cobra.Command {
	var stored bool
	c := &cobra.Command{
		Use: "capture BASELINE NODE", Short: "Write a baseline file from a good node", Args: cmdutil.ExactArgs("BASELINE", "NODE"),
		Long: `Read a node's BMC, and write its firmware versions and BIOS settings to standard output, as a baseline for its model.
Secrets, read-only settings and those of one machine, like serial numbers and boot orders, are left out.

Nothing is stored. Remove what does not matter to you, give each component the url and checksum of its image, and add the file.`,
		Example: "  ferrite baseline capture c100 r01n16 > c100.yaml",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			if err := rules.CheckName(args[0]); err != nil {
				return cmdutil.Usage(err)
			}
			captured, err := api.CaptureBaseline(c.Context(), args[1]) // first, for the error of a wrong node
			if err == nil && !stored {
				if err := api.RefreshHardware(c.Context(), args[1]); err != nil {
					return fmt.Errorf("%w; --stored takes the last reading instead", cmdutil.Explain(err, a))
				}
				captured, err = api.CaptureBaseline(c.Context(), args[1])
			}
			if err != nil {
				return explain(err, a)
			}
			b := captured.Baseline
			if b.Name = args[0]; len(b.Firmware)+len(b.BIOS) == 0 {
				return fmt.Errorf("no firmware version and no BIOS setting of %s is known: capture a Redfish node that has been verified", ui.Plain(args[1]))
			}
			for _, why := range slices.Sorted(maps.Keys(captured.LeftOut)) {
				fmt.Fprintf(c.ErrOrStderr(), "Left out, %s: %s\n", ui.Plain(why), short(strings.Join(captured.LeftOut[why], ", ")))
			}
			fmt.Fprintf(c.OutOrStdout(), "# Captured from %s, as read at %s.\n# A component is updated only if it has the url and the checksum of its image.\n",
				ui.Plain(args[1]), captured.ReadAt.UTC().Format(time.RFC3339))
			return writeFile(c.OutOrStdout(), b)
		}),
	}
	c.Flags().BoolVar(&stored, "stored", false, "take the last reading, and do not ask the BMC")
	return c
}

func newCreate(a *cmdutil.API) *cobra.Command {
	var replace bool
	c := &cobra.Command{
		Use: "create FILE", Short: "Store the baseline in a file", Args: cmdutil.ExactArgs("FILE"),
		Long: `Store the baseline in a YAML or JSON file; - is standard input. No machine is changed. A file looks like this:

  name: c100
  selector: model=C100
  firmware:
    - component: bios
      version: 2.10.1          # as the BMC reports it; the image installs this one
      also_accept: [2.10.0]    # optional
      url: http://images.example/bios-2.10.1.bin
      checksum: 9f86d081...    # SHA-256 or SHA-512
  bios:
    ProcVirtualization: Enabled`,
		Example: "  ferrite baseline create c100.yaml\n  ferrite baseline create c100.yaml --replace",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			b, err := readFile(args[0], c.InOrStdin())
			if err != nil {
				return err
			}
			outcome := "added"
			if _, err := api.Baseline(c.Context(), b.Name); err == nil && replace {
				outcome = "replaced"
			}
			if err := api.AddBaseline(c.Context(), b, replace); client.Status(err) == http.StatusConflict {
				return fmt.Errorf("another baseline is named %s: use --replace, or another name", b.Name)
			} else if err != nil {
				return explain(err, a)
			}
			fmt.Fprintf(c.OutOrStdout(), "%s: %s\n", outcome, b.Name)
			batch.WarnOfUnknownExclusions(c, a, b.Selector)
			if report, err := api.Drift(c.Context(), b.Name, "*"); err == nil { // the baseline is stored, whatever becomes of this
				review(c.ErrOrStderr(), report.Baselines[0])
			}
			return nil
		}),
	}
	c.Flags().BoolVar(&replace, "replace", false, "replace another baseline with this name")
	return c
}

// maxFileBytes leaves room for comments around the largest baseline.
const maxFileBytes = 8 * rules.MaxBytes

func readFile(name string, stdin io.Reader) (b client.Baseline, _ error) {
	in := stdin
	if name == "-" {
		name = "standard input"
	} else {
		f, err := os.Open(name)
		if err != nil {
			return b, err
		}
		defer f.Close()
		in = f
	}
	text, err := io.ReadAll(io.LimitReader(in, maxFileBytes+1))
	if err == nil && len(text) > maxFileBytes {
		err = fmt.Errorf("it has more than %d KiB, so it is no baseline", maxFileBytes>>10)
	}
	if err == nil {
		text = textfile.Decode(text)
		if err := textfile.CheckUTF8(name, text); err != nil {
			return b, err
		}
		b, err = parseFile(text)
	}
	if err != nil {
		return b, fmt.Errorf("%s: %w", name, err)
	}
	return b, nil
}

// review says what a new baseline has found, and warns of a selector that cannot be meant.
func review(w io.Writer, d client.Drift) {
	if total(d) == 0 {
		ui.Warn(w, "Its selector matches no node.")
		return
	}
	fmt.Fprintf(w, "%s. \"ferrite baseline diff %s\" has the details.\n", summary(d), ui.Plain(d.Name))
	for _, f := range d.Findings {
		if f.Subject == string(rules.OfNode) {
			ui.Warn(w, fmt.Sprintf("%s: %s.", short(f.Nodes), f.Note))
		}
	}
}

func newList(a *cmdutil.API) *cobra.Command {
	var output string
	c := &cobra.Command{
		Use: "list", Short: "List the baselines", Args: cmdutil.NoArgs, Example: "  ferrite baseline list\n  ferrite baseline list -o json",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, _ []string) error {
			all, err := api.Baselines(c.Context())
			switch {
			case err != nil:
				return explain(err, a)
			case output != "table":
				return ui.Print(c.OutOrStdout(), all, output)
			case len(all) == 0:
				fmt.Fprintln(c.ErrOrStderr(), noBaselines)
				return nil
			}
			table := ui.NewTable("Baseline", "Components", "With image", "BIOS settings", "Selector")
			for _, b := range ui.ByName(all, func(b client.Baseline) string { return b.Name }) {
				images := slices.DeleteFunc(slices.Clone(b.Firmware), func(c client.BaselineComponent) bool { return c.URL == "" })
				table.Add(cell(b.Name), strconv.Itoa(len(b.Firmware)), strconv.Itoa(len(images)), strconv.Itoa(len(b.BIOS)), short(b.Selector))
			}
			return table.Print(c.OutOrStdout())
		}),
	}
	cmdutil.OutputFlag(c, &output, "table", "json", "yaml")
	return c
}

func newShow(a *cmdutil.API) *cobra.Command {
	var output string
	c := &cobra.Command{
		Use: "show BASELINE", Short: "Write a baseline as a file", Args: cmdutil.ExactArgs("BASELINE"), Example: "  ferrite baseline show c100 > c100.yaml",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			b, err := api.Baseline(c.Context(), args[0])
			switch {
			case err != nil:
				return explain(err, a)
			case output == "json":
				return ui.Encode(c.OutOrStdout(), b, output)
			default:
				return writeFile(c.OutOrStdout(), b)
			}
		}),
	}
	cmdutil.OutputFlag(c, &output, "yaml", "json")
	return c
}

func cell(text string) string { return cmp.Or(ui.Plain(text), "-") }

// short cuts a list to what fits into a line.
func short(list string) string {
	if cut := ui.Cut(list, 100); cut != list {
		return ui.Plain(cut) + "..."
	}
	return cell(list)
}

func total(d client.Drift) (nodes int) {
	for _, g := range d.States {
		nodes += g.Count
	}
	return nodes
}

// summary counts the nodes of a baseline by state.
func summary(d client.Drift) string {
	var parts []string
	for _, g := range d.States {
		parts = append(parts, fmt.Sprintf("%d %s", g.Count, ui.Plain(g.State)))
	}
	return prose.Count(total(d), "node") + ": " + strings.Join(parts, ", ")
}
