// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jedib0t/go-pretty/v6/text"
	"github.com/spf13/cobra"

	"ferrite/cluster/conductor"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/config"
	"ferrite/internal/host/doctor"
	"ferrite/internal/text/redact"
)

// New returns the command "ferrite doctor".
func New(env *cmdutil.Env) *cobra.Command {
	var output string
	var quiet bool
	a := env.API()
	c := &cobra.Command{
		Use: "doctor", Short: "Check a conductor and its host, and suggest fixes", Args: cmdutil.NoArgs,
		Long: `Check the settings, the data folder, clocks, limits, ports, the running conductor, NATS, RabbitMQ, the company sign-in, OpenStack's services
and each class of BMCs (driver and vendor). Each problem comes with the expected value and advice.
The exit code is 1 if a check fails.

It works whether or not the conductor runs. Give it the conductor's settings (--config, FERRITE_...), and run it as root or
as the conductor's user, because other users cannot read everything.

It changes nothing. It times the disk with a small file in the data folder, and probes one BMC of each class without a
login; --no-probe skips both.`,
		Example: "  ferrite doctor --config /etc/ferrite/ferrite.yaml --data-dir /var/lib/ferrite\n" +
			"  ferrite doctor --data-dir ferrite-data -o json | jq '.findings[] | select(.status != \"ok\")'\n" +
			"  ferrite doctor --api https://conductor:6385 --user admin --password-file admin.pw",
		RunE: func(c *cobra.Command, _ []string) error {
			e, err := examine(c, env.Version, a, !quiet)
			if err != nil {
				return err
			}
			if output == "table" {
				err = printReport(c.OutOrStdout(), e.report())
			} else {
				err = ui.Encode(c.OutOrStdout(), e.report(), output)
			}
			if err != nil {
				return err
			}
			if n := doctor.Counted(e.findings).Fail; n > 0 {
				return fmt.Errorf("%d of %d checks failed", n, len(e.findings))
			}
			return nil
		},
	}
	settings.Bind(c)
	settings.Hide(c)
	doctorFlags(c, a)
	f := c.Flags()
	f.BoolVar(&quiet, "no-probe", false, "write no file to time the disk, and send nothing to BMCs")
	cmdutil.OutputFlag(c, &output, "table", "json", "yaml")
	return c
}

// doctorFlags say where the API is; without them the settings do.
func doctorFlags(c *cobra.Command, a *cmdutil.API) {
	a.Bind(c.Flags())
	api := c.Flags().Lookup("api")
	a.URL, api.DefValue = os.Getenv("FERRITE_API"), "" // the help text names the default
	api.Usage = "API URL; of several, this conductor's is taken (default: FERRITE_API, else from the settings)"
}

// examination is one run of all checks.
type examination struct {
	ctx      context.Context
	version  string // of this binary
	settings *config.Config
	cfg      conductor.Config
	valid    bool // settings and cfg are what the conductor would start with
	api      *apiTarget
	probe    bool

	pid      int            // of the conductor on this machine, 0 = none is seen
	up       bool           // the API answers as a conductor's does
	metrics  doctor.Metrics // nil = none were read
	fleet    *fleetSummary  // nil = the API returned none
	findings []doctor.Finding
	known    *redact.Redactor
}

// examine runs all checks. The error is for a wrong command line.
func examine(c *cobra.Command, version string, a *cmdutil.API, probe bool) (*examination, error) {
	e := &examination{ctx: c.Context(), version: version, probe: probe}
	e.configuration(c)
	var err error
	if e.api, err = newAPITarget(a, e.settings, version); err != nil {
		return nil, err
	}
	e.pid = doctor.Holder(e.cfg.DataDir)
	e.known = knownSecrets(e)
	at := len(e.findings)
	e.conductor() // first, because other checks need its data; reported after the machine
	e.logins()
	told := slices.Clone(e.findings[at:])
	e.findings = e.findings[:at]
	e.machine()
	e.add(told...)
	e.keyRotation()
	e.nats()
	e.rabbit()
	e.company()
	e.userFiles()
	e.policyFiles()
	e.tokens()
	e.blocks()
	e.sideBySide((*examination).cloud, (*examination).cleanUps, (*examination).nextCleanings, (*examination).standIns)
	e.unreadSources()
	e.classes()
	for i := range e.findings { // errors may quote their input
		e.findings[i].Found = e.known.OwnText(e.findings[i].Found)
	}
	return e, nil
}

// sideBySide runs checks that walk the whole fleet, and adds their findings in order. They must change nothing else.
func (e *examination) sideBySide(checks ...func(*examination)) {
	copies := make([]examination, len(checks))
	var all sync.WaitGroup
	for i, check := range checks {
		api := *e.api
		copies[i] = *e
		copies[i].api, copies[i].findings = &api, nil
		all.Go(func() { check(&copies[i]) })
	}
	all.Wait()
	for i := range copies {
		e.add(copies[i].findings...)
	}
}

// doctorReport is what "-o json" prints.
type doctorReport struct {
	Version  string           `json:"version" yaml:"version"`
	At       time.Time        `json:"at" yaml:"at"`
	Host     string           `json:"host" yaml:"host"`
	Summary  doctor.Count     `json:"summary" yaml:"summary"`
	Findings []doctor.Finding `json:"findings" yaml:"findings"`
	Settings []config.Row     `json:"settings" yaml:"settings"` // that were set
}

func (e *examination) report() doctorReport {
	host, _ := os.Hostname() // "" = unknown
	return doctorReport{
		Version: e.version, At: time.Now().UTC().Truncate(time.Second), Host: host,
		Summary: doctor.Counted(e.findings), Findings: e.findings, Settings: settings.Rows(e.settings, &e.cfg, false),
	}
}

var statusColour = map[doctor.Status]string{doctor.OK: ui.Green, doctor.Warn: ui.Yellow, doctor.Fail: ui.Red}

// printReport writes the findings as a table, with the expected value and the remedy below each problem.
func printReport(w io.Writer, r doctorReport) error {
	colour := ui.PaletteFor(w)
	columns, _ := ui.TerminalSize(w)
	check := 0
	for _, f := range r.Findings {
		check = max(check, len(f.Area)+2+len(f.Check))
	}
	var b strings.Builder
	line := func(status, name, say string) {
		if ui.IsTerminal(w) {
			say = text.WrapSoft(say, max(20, columns-check-9))
		}
		for i, part := range strings.Split(say, "\n") {
			if i > 0 {
				status, name = "", ""
			}
			fmt.Fprintf(&b, "%s%s  %-*s  %s\n", colour.Paint(statusColour[doctor.Status(status)], status), strings.Repeat(" ", 6-len(status)), check, name, strings.TrimRight(part, " "))
		}
	}
	fmt.Fprintf(&b, "ferrite %s on %s, %s, %s %s/%s\n\n", r.Version, cmp.Or(r.Host, "this machine"), r.At.Format(time.RFC3339), runtime.Version(), runtime.GOOS, runtime.GOARCH)
	line("Status", "Check", "Found")
	for _, f := range r.Findings {
		line(string(f.Status), f.Area+": "+f.Check, ui.Plain(f.Found))
		if f.Status != doctor.OK {
			line("", "", "wanted: "+ui.Plain(f.Wanted))
			line("", "", "do:     "+ui.Plain(f.Do))
		}
	}
	if len(r.Settings) > 0 {
		t := ui.NewTable("Setting", "Value", "Source")
		for _, s := range r.Settings {
			t.Add(s.Key, ui.Plain(s.Value), ui.Plain(s.Source))
		}
		fmt.Fprintf(&b, "\n%s\n", t.Render())
	}
	fmt.Fprintf(&b, "\n%d ok, %d warn, %d fail\n", r.Summary.OK, r.Summary.Warn, r.Summary.Fail)
	_, err := io.WriteString(w, b.String())
	return err
}
