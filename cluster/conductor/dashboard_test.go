// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"ferrite/actors/monitor/sensors"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// Every metric that the alarms and the dashboard query must exist in /metrics.
func TestAlarmsAndDashboardKnowTheMetrics(t *testing.T) {
	known := map[string]bool{}
	serving := start(t, settings(t))
	ask(t, serving, "POST", "/v1/nodes", `{"name":"m","driver":"fake-hardware"}`)
	ask(t, serving, "PUT", "/v1/nodes/m/states/power", `{"target":"power on"}`)
	testwait.Until(t, "a request to a BMC is timed", func() bool { return len(serving.fleet.Latencies()) > 0 })
	server := httptest.NewTLSServer(nil) // it supplies a certificate
	defer server.Close()
	secured := &core{cfg: Config{APITLS: server.TLS}}
	ch := make(chan prometheus.Metric, 1)
	secured.certificateMetrics(ch)
	require.Len(t, ch, 1)
	_, text := get(t, serving.APIURL()+"/metrics")
	withUsers := settings(t)
	requirePasswords(t, &withUsers)
	_, ofUsers := get(t, start(t, withUsers).APIURL()+"/metrics")
	text += ofUsers
	for _, m := range regexp.MustCompile(`(?:# TYPE |fqName: ")([a-z_]+)`).FindAllStringSubmatch(text+(<-ch).Desc().String(), -1) {
		known[m[1]] = true
	}
	known[sensors.HealthMetric] = true
	asked := regexp.MustCompile(`\b(?:conductor|ironic|ferrite)_[a-z_]+`)
	for _, file := range []string{"../../packaging/prometheus/alerts.yaml", "../../packaging/prometheus/alerts_test.yaml", "../../packaging/grafana/ferrite.json"} {
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		names := asked.FindAllString(string(b), -1)
		if len(names) < 4 {
			t.Errorf("%s asks for %v only", file, names)
		}
		for _, n := range names {
			if base := regexp.MustCompile(`_(bucket|sum|count)$`).ReplaceAllString(n, ""); !known[n] && !known[base] {
				t.Errorf("%s asks for %s, which /metrics does not have", file, n)
			}
		}
		if file[len(file)-5:] == ".json" && !json.Valid(b) {
			t.Errorf("%s is no JSON", file)
		}
	}
}

// TestEveryAlarmIsTried: the rules' own tests let each alarm be silent and let it fire; promtool runs them where it is
// installed.
func TestEveryAlarmIsTried(t *testing.T) {
	read := func(file string, into any) {
		t.Helper()
		b, err := os.ReadFile("../../packaging/prometheus/" + file)
		if err == nil {
			err = yaml.Unmarshal(b, into)
		}
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
	}
	var rules struct {
		Groups []struct{ Rules []struct{ Alert string } }
	}
	var trials struct {
		Tests []struct {
			Rules []struct {
				Alarm string `yaml:"alertname"`
				Fires []any  `yaml:"exp_alerts"`
			} `yaml:"alert_rule_test"`
		}
	}
	read("alerts.yaml", &rules)
	read("alerts_test.yaml", &trials)
	fires, silent := map[string]bool{}, map[string]bool{}
	for _, group := range trials.Tests {
		for _, r := range group.Rules {
			map[bool]map[string]bool{true: fires, false: silent}[len(r.Fires) > 0][r.Alarm] = true
		}
	}
	for _, g := range rules.Groups {
		for _, r := range g.Rules {
			if !fires[r.Alert] || !silent[r.Alert] {
				t.Errorf("%s: fires in a test %t, is silent in one %t; wanted both", r.Alert, fires[r.Alert], silent[r.Alert])
			}
		}
	}
	if len(rules.Groups) == 0 || len(rules.Groups[0].Rules) < 10 {
		t.Errorf("found %+v", rules)
	}
	promtool(t, "check", "rules", "../../packaging/prometheus/alerts.yaml")
	promtool(t, "check", "config", "../../packaging/prometheus/prometheus.yml")
	promtool(t, "test", "rules", "../../packaging/prometheus/alerts_test.yaml")
}

// promtool runs promtool and requires success.
func promtool(t *testing.T, args ...string) {
	t.Helper()
	slow.Test(t, "it needs promtool")
	tool, err := exec.LookPath("promtool")
	if err != nil {
		tool, err = exec.LookPath("../../bin/promtool")
	}
	if err != nil {
		t.Fatalf("%v: it runs the rules; scripts/test-deps fetches it (make test-all does so)", err)
	}
	if out, err := exec.Command(tool, args...).CombinedOutput(); err != nil {
		t.Errorf("%s: %v\n%s", args, err, out)
	}
}

// Every conductor knows all nodes, commits and notifications: the dashboard must not add them up. Per-conductor counts are summed, and
// other clusters are excluded.
func TestDashboardCountsOnceWhatAllConductorsKnow(t *testing.T) {
	b, err := os.ReadFile("../../packaging/grafana/ferrite.json")
	if err != nil {
		t.Fatal(err)
	}
	var board struct {
		Panels []struct {
			Title       string
			FieldConfig struct{ Defaults struct{ Unit string } }
			Targets     []struct{ Expr string }
		}
	}
	if err := json.Unmarshal(b, &board); err != nil {
		t.Fatal(err)
	}
	type object map[string]any
	var series, wanted []object
	for _, instance := range []string{"rack-a/c1", "rack-a/c2", "rack-a/c3", "rack-b/c1"} {
		job, name, _ := strings.Cut(instance, "/")
		for metric, values := range map[string]string{
			`conductor_nodes{provision_state="active",`: "40x10", `conductor_nodes_power{power_state="power on",`: "40x10", `conductor_bmc_breaker{state="closed",`: "10x10",
			`conductor_notify_outbox{`: "7x10", `conductor_commits_total{`: "0+60x10", `conductor_power_sync_total{`: "0+60x10",
		} {
			series = append(series, object{"series": metric + `job="` + job + `",instance="` + name + `"}`, "values": values})
		}
	}
	count := map[string]object{
		"Nodes by provision state":    {"labels": `{provision_state="active"}`, "value": 40},
		"Nodes by power state":        {"labels": `{power_state="power on"}`, "value": 40},
		"BMCs by breaker state":       {"labels": `{state="closed"}`, "value": 30},
		"Notifications in the outbox": {"labels": `{}`, "value": 7},
		"Commits per second":          {"labels": `{}`, "value": 1},
		"Power readings per second":   {"labels": `{}`, "value": 3},
	}
	for _, p := range board.Panels {
		if p.FieldConfig.Defaults.Unit == "" {
			t.Errorf("%s has no unit", p.Title)
		}
		for _, q := range p.Targets {
			expr := strings.ReplaceAll(q.Expr, "$job", "rack-a")
			if expr == q.Expr {
				t.Errorf("%s asks for the conductors of all clusters: %s", p.Title, expr)
			}
			if sample := count[p.Title]; sample != nil {
				wanted = append(wanted, object{"expr": expr, "eval_time": "5m30s", "exp_samples": []object{sample}})
			}
		}
	}
	if len(wanted) != len(count) {
		t.Errorf("%d of %d panels found", len(wanted), len(count))
	}
	test, err := yaml.Marshal(object{"evaluation_interval": "1m", "tests": []object{{"interval": "1m", "input_series": series, "promql_expr_test": wanted}}})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "panels.yaml")
	if err := os.WriteFile(file, test, 0o600); err != nil {
		t.Fatal(err)
	}
	promtool(t, "test", "rules", file)
}
