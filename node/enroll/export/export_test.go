// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package export_test

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	builtin "ferrite/cluster/conductor/drivers"
	"ferrite/internal/testkit/slow"
	"ferrite/node/enroll"
	"ferrite/node/enroll/export"
)

var drivers = builtin.Builtin().Catalog()

func nodeWith(name string, extra map[string]any) map[string]any {
	return map[string]any{"name": name, "driver": "fake-hardware", "provision_state": "available", "extra": extra}
}

// roundTrip checks that nodes come back from their CSV file, and returns that file.
func roundTrip(t require.TestingT, extras ...map[string]any) string {
	var file strings.Builder
	sheet := export.NewSheet(drivers, nil)
	for i, extra := range extras {
		sheet.Add(nodeWith(fmt.Sprint("-n", i), extra), nil)
	}
	require.NoError(t, sheet.Write(&file))
	records, err := enroll.Mapping{}.Read("f.csv", strings.NewReader(file.String()))
	require.NoError(t, err)
	machines, err := enroll.Plan(records, nil, nil, drivers)
	require.NoError(t, err)
	require.Len(t, machines, len(extras))
	for i, m := range machines {
		require.Equal(t, map[string]any{"name": fmt.Sprint("-n", i), "driver": "fake-hardware", "extra": extras[i]}, m.Body)
	}
	return file.String()
}

func TestAnyValueComesBackAndIsNoFormula(t *testing.T) {
	text := rapid.OneOf(rapid.StringOfN(rapid.RuneFrom([]rune("aA1=+-@'\",;|.:# \t\r\n\x1b\u202e\ufeff")), 0, 5, -1), rapid.SampledFrom([]string{"a", "a:json", "TRUE"}))
	value := rapid.OneOf(text.AsAny(), text.AsAny(), rapid.SampledFrom([]any{-5.0, true, nil, []any{"=1"}, map[string]any{}}))
	rapid.Check(t, func(t *rapid.T) {
		file := roundTrip(t, rapid.SliceOfN(rapid.MapOfN(text, value, 1, 5), 1, 4).Draw(t, "extras")...)
		rows, err := csv.NewReader(strings.NewReader(file)).ReadAll()
		require.NoError(t, err)
		for _, row := range rows {
			for _, cell := range row {
				require.NotRegexp(t, `(^|;)\s*[=+@-]|\pC`, cell)
			}
		}
	})
}

func TestMembersThatDifferOnEachNodeDoNotWidenTheFile(t *testing.T) {
	var extras []map[string]any
	for i := range 1000 {
		extras = append(extras, map[string]any{fmt.Sprint("k", i): "v"})
	}
	require.Less(t, len(roundTrip(t, extras...)), 300*len(extras))
}

func TestSecretsAreOmitted(t *testing.T) {
	n := nodeWith("n1", map[string]any{"rack": "r1", "bios_pw": "x", "a": []any{map[string]any{"token": "x"}}, "url": "https://u:x@h/", "b": "******"})
	omitted := export.Omitted{}
	omitted.Strip(n)
	require.Equal(t, nodeWith("n1", map[string]any{"rack": "r1"}), n)
	require.Equal(t, []string{"extra.a", "extra.b", "extra.bios_pw", "extra.url"}, omitted.Names())
}

func TestAnsibleEvaluatesNoTextOfAUser(t *testing.T) {
	slow.Test(t, "needs ansible")
	extra := map[string]any{
		"rack": "R 7", "a": "{{ 6*7 }}", "{{ 2 }}": []any{"{% if true %}x{% endif %}", "007", "no", 1.5, nil}, "b": "\x1b\u202e\"\n: #",
		"c": "#jinja2:variable_start_string:'[%',variable_end_string:'%]'\n[% 6*7 %]", strings.Repeat("k", 1100): true,
	}
	inventory, dir := export.NewInventory(drivers), t.TempDir()
	inventory.Add(nodeWith("007", extra), nil)
	var file bytes.Buffer
	require.NoError(t, inventory.Write(&file))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "hosts.yaml"), file.Bytes(), 0o600))
	require.Equal(t, extra, extraInAnsible(t, dir, "hosts.yaml"))

	extra["list"], extra["__ansible_vault"] = extra["{{ 2 }}"], "x"
	live := export.NewScriptInventory(drivers)
	live.Add(nodeWith("007", extra), nil)
	script := bytes.NewBufferString("#!/bin/sh\nexec tail -n 1 \"$0\"\n")
	require.NoError(t, live.Write(script))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "live"), script.Bytes(), 0o700))

	delete(extra, "{{ 2 }}")
	delete(extra, "__ansible_vault")
	require.Equal(t, extra, extraInAnsible(t, dir, "live"))
}

func TestAnInstancesNameIsAGroupAndAVariable(t *testing.T) {
	n := nodeWith("r02n14", nil)
	n["instance_name"] = "db-b"
	inventory := export.NewScriptInventory(drivers)
	inventory.Add(n, nil)

	var out bytes.Buffer
	require.NoError(t, inventory.Write(&out))
	require.Contains(t, out.String(), `"instance_db_b":{"hosts":["r02n14"]}`)
	require.Contains(t, out.String(), `"ferrite_instance_name":"db-b"`)
}

// extraInAnsible returns the variable ferrite_extra of the host 007, as a task sees it.
func extraInAnsible(t *testing.T, dir, inventory string) any {
	t.Helper()

	// Unlike ansible-inventory, the module debug evaluates templates. It connects to no host.
	ansible := exec.CommandContext(t.Context(), "ansible", "-i", inventory, "-c", "local", "rack_r_7:&state_available", "-m", "debug", "-a", "var=ferrite_extra")
	ansible.Dir, ansible.Env = dir, append(os.Environ(), "HOME="+dir, "LC_ALL=C.UTF-8", "ANSIBLE_NOCOLOR=1")
	out, err := ansible.CombinedOutput()
	require.NoError(t, err, "%s", out)
	_, result, found := strings.Cut(string(out), "007 | SUCCESS => ")
	require.True(t, found, "%s", out)
	var vars map[string]any
	require.NoError(t, json.NewDecoder(strings.NewReader(result)).Decode(&vars))
	return vars["ferrite_extra"]
}
