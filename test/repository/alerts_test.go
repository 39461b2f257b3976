// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"flag"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

var update = flag.Bool("update", false, "write docs/reference/alerts.md anew")

const alertsHead = "# Alerts\n\nGenerated from `packaging/prometheus/alerts.yaml` by `make golden`. " +
	"[Monitoring](../guides/MONITORING.md) shows how to load these rules into Prometheus.\n\n" +
	"An alert fires when its condition has lasted for the time under *After*. Prometheus fills in the words in italics.\n" +
	"A fault of the whole cluster raises one alert for each Prometheus job, and not one for each conductor.\n"

// alertRule is a rule of Prometheus, without its expression.
type alertRule struct {
	Alert       string
	For         string
	Labels      struct{ Severity string }
	Annotations struct{ Summary, Description string }
}

// TestAlertsPage: the manual lists every alert, with the texts that its receiver gets.
func TestAlertsPage(t *testing.T) {
	const path = "../../docs/reference/alerts.md"

	rules := readAlertRules(t)
	severities := []string{"critical", "warning", "info"}
	rows := map[string]string{}
	for _, r := range rules {
		require.Contains(t, severities, r.Labels.Severity, r.Alert)
		require.NotEmpty(t, r.Annotations.Summary, r.Alert)
		require.NotEmpty(t, r.Annotations.Description, r.Alert)
		rows[r.Labels.Severity] += fmt.Sprintf("| %s | %s | %s | %s |\n",
			r.Alert, r.For, alertCell(r.Annotations.Summary), alertCell(r.Annotations.Description))
	}

	var want strings.Builder
	want.WriteString(alertsHead)
	for _, severity := range severities {
		fmt.Fprintf(&want, "\n## Severity `%s`\n\n| Alert | After | Summary | What to do |\n|---|---|---|---|\n%s", severity, rows[severity])
	}
	require.NotContains(t, want.String(), "{{", "alertCell does not know a template")

	if *update {
		require.NoError(t, os.WriteFile(path, []byte(want.String()), 0o600))
	}
	page, err := os.ReadFile(path)
	require.NoError(t, err)
	assert.Equal(t, want.String(), string(page), `run "make golden"`)
}

// readAlertRules returns the packaged rules, sorted by name.
func readAlertRules(t *testing.T) []alertRule {
	t.Helper()
	text, err := fs.ReadFile(checkout, "packaging/prometheus/alerts.yaml")
	require.NoError(t, err)
	var file struct{ Groups []struct{ Rules []alertRule } }
	require.NoError(t, yaml.Unmarshal(text, &file))

	var rules []alertRule
	for _, group := range file.Groups {
		rules = append(rules, group.Rules...)
	}
	require.NotEmpty(t, rules)
	slices.SortFunc(rules, func(a, b alertRule) int { return strings.Compare(a.Alert, b.Alert) })
	return rules
}

var (
	templateBranch = regexp.MustCompile(`\{\{ if .*?\{\{ else \}\}|\{\{ end \}\}`)
	templateLabel  = regexp.MustCompile(`\{\{[^}]*\$labels\.(\w+)[^}]*\}\}`)
	templateValue  = regexp.MustCompile(`\{\{ \$value[^}]*\}\}`)
	manualPath     = regexp.MustCompile(`docs/(\w+/([\w-]+\.md))`)
)

// alertCell turns an annotation into a cell of a table. Of two branches, it shows the one after "else".
func alertCell(text string) string {
	text = templateBranch.ReplaceAllString(text, "")
	text = templateLabel.ReplaceAllString(text, "*${1}*")
	text = templateValue.ReplaceAllString(text, "*N*")
	text = manualPath.ReplaceAllString(text, "[${2}](../${1})")
	return strings.ReplaceAll(text, "|", `\|`)
}
