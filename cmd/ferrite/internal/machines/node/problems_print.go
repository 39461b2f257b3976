// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

// printProblems writes the list to out, and what it does not cover to notes.
func printProblems(out, notes io.Writer, report client.ProblemReport, details bool) (err error) {
	switch {
	case !report.Enabled:
		fmt.Fprintln(notes, "No machine is checked: that needs enable_health_monitoring, a health_check_interval and the power sync.")
		return nil
	case len(report.Causes) == 0:
		_, err = fmt.Fprintln(out, noProblems(report))
	case details:
		err = printEachProblem(out, criticalFirst(report.Causes))
	default:
		err = printCauses(out, criticalFirst(report.Causes))
	}
	fmt.Fprintln(notes, healthSummary(report))
	for _, u := range report.Unread {
		fmt.Fprintln(notes, ui.Plain(unreadLine(u)))
	}
	if !details && len(report.Causes) > 0 {
		fmt.Fprintln(notes, "Add --details, or name nodes, for places, serial numbers and the BMCs' own words.")
	}
	return err
}

// criticalFirst keeps the API's order, the newest first, within each severity.
func criticalFirst(causes []client.ProblemCause) []client.ProblemCause {
	var critical, others []client.ProblemCause
	for _, g := range causes {
		if g.Severity == node.HealthCritical {
			critical = append(critical, g)
		} else {
			others = append(others, g)
		}
	}
	return append(critical, others...)
}

// noProblems words an empty list. It must not read as good health where that is not known.
func noProblems(report client.ProblemReport) string {
	unknown := report.Nodes["unknown"]
	if unknown == 0 {
		return "No matching problem was found."
	}
	return fmt.Sprintf(`No matching problem was found, but the health of %s is not known. "ferrite node sensors NODE" asks a BMC now.`, prose.Count(unknown, "machine"))
}

func printCauses(out io.Writer, causes []client.ProblemCause) error {
	t := ui.NewTable("Severity", "Cause", "Count", "Nodes", "Newest", "Acknowledged")
	for _, g := range causes {
		acknowledged := fmt.Sprintf("%d of %d", g.Acknowledged, g.Count)
		switch g.Acknowledged {
		case 0:
			acknowledged = "no"
		case g.Count:
			acknowledged = "yes"
		}
		t.Add(paintSeverity(out, g.Severity), ui.Plain(g.Cause), strconv.Itoa(g.Nodes), ui.Plain(shortRange(g.Hosts)), problemTime(g.Newest), acknowledged)
	}
	return t.Print(out)
}

func printEachProblem(out io.Writer, causes []client.ProblemCause) error {
	var page strings.Builder
	for _, g := range causes {
		fmt.Fprintf(&page, "%s (%s)\n", ui.PaletteFor(out).Paint(ui.Bold, ui.Plain(g.Cause)), paintSeverity(out, g.Severity))
		for _, p := range g.Problems {
			for i, line := range problemLines(p, g.Severity) {
				fmt.Fprintf(&page, "%s%s\n", strings.Repeat("  ", 1+min(i, 1)), ui.Plain(line))
			}
		}
		if left := g.Count - len(g.Problems); left > 0 {
			fmt.Fprintf(&page, "  and %d more: name fewer nodes to see them\n", left)
		}
		page.WriteByte('\n')
	}
	_, err := io.WriteString(out, page.String())
	return err
}

// problemLines describes one problem. The first line says where it is, and its severity if that is not the worst of its cause.
func problemLines(p client.Problem, worst string) []string {
	where := cmp.Or(p.Name, p.Node)
	if p.Severity != worst {
		where += " (" + p.Severity + ")"
	}
	if p.Place != "" {
		where += ", " + p.Place
	}
	if p.Serial != "" {
		where += ", serial number " + p.Serial
	}
	lines := []string{where}
	if p.Text != "" {
		lines = append(lines, p.Text)
	}
	when := fmt.Sprintf("First seen %s, last %s (%s)", problemTime(p.FirstSeen), problemTime(p.LastSeen), p.Source)
	if p.Times > 1 {
		when += fmt.Sprintf("; it has come back or become worse %s", prose.Count(p.Times-1, "time"))
	}
	lines = append(lines, when)
	if ack := p.Acknowledged; ack != nil {
		by := ""
		if ack.By != "" {
			by = " by " + ack.By
		}
		lines = append(lines, strings.TrimSuffix(fmt.Sprintf("Acknowledged%s %s: %s", by, problemTime(ack.At), ack.Note), ": "))
	}
	return lines
}

func problemTime(at time.Time) string { return at.Local().Format("2006-01-02 15:04") }

func paintSeverity(out io.Writer, severity string) string {
	return ui.PaletteFor(out).Paint(map[bool]string{true: ui.Red, false: ui.Yellow}[severity == node.HealthCritical], ui.Plain(severity))
}

// healthSummary counts the nodes, and says why some are unknown.
func healthSummary(report client.ProblemReport) string {
	n := report.Nodes
	text := fmt.Sprintf("Health: %d critical, %d warning, %d ok, %d unknown", n[node.HealthCritical], n[node.HealthWarning], n[node.HealthOK], n["unknown"])
	var reasons []string
	for _, r := range []struct {
		count int
		why   string
	}{
		{report.Unknown.NotChecked, "not checked yet, or without a BMC"},
		{report.Unknown.LeftAlone, "in maintenance, in state enroll, not answering or with background readings off"},
		{report.Unknown.Unreadable, "whose parts or logs could not be read"},
	} {
		if r.count > 0 {
			reasons = append(reasons, fmt.Sprint(r.count, " ", r.why))
		}
	}
	if len(reasons) > 0 {
		text += " (" + strings.Join(reasons, "; ") + ")"
	}
	return text + "."
}

// unreadLine names a source that cannot be read, with the reason of one node.
func unreadLine(u client.UnreadSource) string {
	label := "Not read"
	if u.Covered {
		label = "Not read, but covered by another source"
	}
	return fmt.Sprintf("%s: %s of %s. %s: %s", label, u.Source, shortRange(u.Hosts), u.Example, u.Reason)
}
