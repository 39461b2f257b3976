// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"encoding/json"
	"fmt"
	"io"

	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/cmd/ferrite/internal/try/bmccheck"
	"ferrite/internal/text/prose"
)

// report is the output of a check.
type report struct {
	Address   string              `json:"address"`
	Protocols []bmccheck.Protocol `json:"protocols"`
	Enroll    string              `json:"enroll,omitzero"` // a command line
}

var colours = map[bmccheck.Result]string{
	bmccheck.Works: ui.Green, bmccheck.Partly: ui.Yellow, bmccheck.Failed: ui.Red, bmccheck.Absent: ui.Dim, bmccheck.NotTried: ui.Cyan,
}

func (r report) print(out io.Writer, form string) error {
	if form != "table" {
		return ui.Encode(out, r, form)
	}
	for _, p := range r.Protocols {
		printProtocol(out, p)
	}
	if r.Enroll == "" {
		return nil
	}
	_, err := fmt.Fprintf(out, `
A conductor keeps an enrolled machine in its recorded power state, and erases its disks on the way to "available".
If the machine is in use, add --set in_use=true, which protects it. To enroll it:
  %s
`, ui.Plain(r.Enroll))
	return err
}

func printProtocol(out io.Writer, p bmccheck.Protocol) {
	palette := ui.PaletteFor(out)
	heading := p.Driver + ": " + prose.Count(p.Requests, "request")
	if p.Serial != "" {
		heading += ", serial number " + p.Serial
	}
	if p.GUID != "" {
		heading += ", GUID " + p.GUID
	}
	fmt.Fprintf(out, "\n%s\n", palette.Paint(ui.Bold, ui.Plain(heading)))
	for _, f := range p.Findings {
		lines := append(describe(f), f.Problems...)
		if len(lines) == 0 {
			fmt.Fprintf(out, "  %-15s  %s\n", f.Feature, palette.Paint(colours[f.Result], string(f.Result)))
			continue
		}
		fmt.Fprintf(out, "  %-15s  %s  %s\n", f.Feature, palette.Paint(colours[f.Result], fmt.Sprintf("%-11s", f.Result)), ui.Plain(lines[0]))
		for _, line := range lines[1:] {
			fmt.Fprintf(out, "%32s%s\n", "", ui.Plain(line))
		}
	}
}

func describe(f bmccheck.Finding) (lines []string) {
	if f.Detail != "" {
		lines = append(lines, f.Detail)
	}
	if f.Request == nil {
		return lines
	}
	lines = append(lines, f.Request.Method+" "+f.Request.Path)
	if len(f.Request.Parameters) > 0 {
		body, _ := json.Marshal(f.Request.Parameters) // it is the body of a request
		lines = append(lines, string(body))
	}
	return lines
}
