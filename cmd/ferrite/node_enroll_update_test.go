// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/csv"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
)

// sheet is an export in a spreadsheet.
type sheet [][]string

func exported(t *testing.T) sheet {
	t.Helper()
	_, text, _ := ferrite("node", "list", "-o", "csv")
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	require.NoError(t, err)
	return rows
}

// with returns a copy with edits like "n1 extra.rack=r2", whose first word is the name in the export.
func (s sheet) with(edits ...string) (edited sheet) {
	for _, row := range s {
		edited = append(edited, slices.Clone(row))
	}
	for _, edit := range edits {
		name, assignment, _ := strings.Cut(edit, " ")
		column, value, _ := strings.Cut(assignment, "=")
		if !slices.Contains(edited[0], column) {
			for i := range edited {
				edited[i] = append(edited[i], "")
			}
			edited[0][len(edited[0])-1] = column
		}
		edited[slices.IndexFunc(s, func(row []string) bool { return row[0] == name })][slices.Index(edited[0], column)] = value
	}
	return edited
}

func (s sheet) update(t *testing.T, flags string) string {
	t.Helper()
	var text strings.Builder
	require.NoError(t, csv.NewWriter(&text).WriteAll(s))
	return updateWith(t, text.String(), flags)
}

func updateWith(t *testing.T, text, flags string) string {
	t.Helper()
	require.NoError(t, os.WriteFile("nodes.csv", []byte(text), 0o600))
	return transcript("node enroll --update nodes.csv " + flags)
}

// threeNodes enrolls n1, n2 and n3, whose BMCs are never asked.
func threeNodes(t *testing.T) (api *client.Client, address string) {
	t.Helper()
	api, address = conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("in.csv", []byte("name,bmc,mac,ip,rack,properties.cpus:json,extra.tag,traits,description,extra:json\n"+
		"n1,127.1.0.1,52:54:00:00:00:01|52:54:00:00:01:01,192.0.2.1/24,r1,64,007,CUSTOM_A,'=1+1,\"{\"\"a.b\"\":1}\"\n"+
		"n2,127.1.0.2,52:54:00:00:00:02,192.0.2.2/24,r2,64,123456789012,,\"two\nlines\",\n"+
		"n3,127.1.0.3,52:54:00:00:00:03,,r3,64,2026-01-05,,,\n"), 0o600))
	require.Regexp(t, "^0\n", transcript("node enroll -f in.csv --bmc-port 16230 --set bmc_password=hunter2"))
	return api, address
}

const nothingChanged = "0\n0 to change, 0 new, 3 unchanged\nnothing was written\n"

func TestAnEditedExportGoesBackIn(t *testing.T) {
	slow.Costly(t)
	api, _ := threeNodes(t)
	file := exported(t)
	require.Equal(t, nothingChanged, file.update(t, "--clear-empty"))
	_, report, _ := ferrite("node", "list", "-o", "csv", "--fields", "name,description,extra,traits,maintenance,provision_state,power_state,network_data")
	require.Equal(t, nothingChanged, updateWith(t, report, ""))

	require.Regexp(t, "^0\n", transcript(`node set n3 properties.root_device={"serial":"S","size":9} extra.bios:={"mode":"a"}`))
	require.Regexp(t, "(?s)^0\n0 to change.*like extra.bios\n", updateWith(t, "name,properties.root_device.serial,extra.bios.mode\nn3,S,a\n", ""))
	file = exported(t)

	edited := file.with("n1 name=web1", "n1 properties.cpus:json=32", "n1 traits=", `n1 extra:json={"a.b":2}`, "n1 bond=all", "n1 vlan=100",
		"n2 mac=52:54:00:00:02:02", "n2 extra.rack=r9", "n3 extra.rack=r9", "n3 ip=192.0.2.3/24", "n3 traits=custom_b", "n3 maintenance_reason=fan", "n3 provision_state=available")
	shown := edited.update(t, "--dry-run")
	assert.Regexp(t, `(?s)^0\n.*n1: name: "n1" -> "web1"\n.*n1: vlan: \(none\) -> "100"\n.*\n3 to change, 0 new, 0 unchanged\nnothing was written\n`, shown)
	assert.Contains(t, shown, "n1: the empty cell of traits keeps its value")
	assert.Contains(t, shown, "n3: provision_state is read-only")
	require.Equal(t, file, exported(t))

	assert.Regexp(t, `(?s)^0\n\[.*"applied": true.*"column": "extra.a.b".*\]\n.*changed: n\[1-3\]`, edited.update(t, "-o json"))
	assert.Regexp(t, "^0\n0 to change", edited.update(t, ""))
	assert.Regexp(t, `^0\nweb1: traits: "CUSTOM_A" -> \(none\)\n1 to change`, edited.update(t, "--clear-empty"))
	n, err := api.GetNode(t.Context(), "web1")
	require.NoError(t, err)
	assert.Equal(t, map[string]any{"a.b": 2.0, "rack": "r1", "tag": "007"}, n.Extra)
	assert.Equal(t, "******", n.DriverInfo["ipmi_password"])
	_, text, _ := ferrite("node", "list", "-o", "csv")
	assert.Regexp(t, `\nn2,.*,52:54:00:00:02:02,192.0.2.2/24,.*\nn3,.*CUSTOM_B.*,fan,.*\nweb1,.*,52:54:00:00:00:01 52:54:00:00:01:01,active-backup,.*,100,`, text)
	require.Equal(t, nothingChanged, exported(t).update(t, "--clear-empty"))

	conductorWithNodes(t, 0)
	assert.Regexp(t, "(?s)^0\n.*3 new.*enrolled: n\\[2-3\\],web1", updateWith(t, regexp.MustCompile(`v1_[\w-]+`).ReplaceAllString(text, ""), "--set bmc_password=x"))
	assert.Contains(t, transcript("node list -o csv"), text)
}

func TestAnOldExportUndoesNothing(t *testing.T) {
	threeNodes(t)
	require.Regexp(t, "^0\n", updateWith(t, "name,maintenance\nn1,TRUE\n", ""))
	file := exported(t)
	for _, command := range []string{"set n1 extra.rack=r7 ip=192.0.2.7/24 resource_class=big maintenance=false", "set n2 name=db2", "delete n3 --yes"} {
		require.Regexp(t, "^0\n", transcript("node "+command))
	}
	later := exported(t)
	assert.Regexp(t, "(?s)^0\n0 to change.*n3: the node was deleted.*n1: extra.rack has changed since the export", file.update(t, "--clear-empty"))
	assert.Regexp(t, `^2\n.*nodes.csv:2 \(n1\): extra.rack has become "r7" since the export.*--allow stale`, file.with("n1 extra.rack=r8").update(t, ""))
	require.Equal(t, later, exported(t))
	assert.Regexp(t, `^0\nn1: extra.rack: "r7" -> "r8"\nn1: gateway: \(none\) -> "192.0.2.254"\n1 to`, file.with("n1 extra.rack=r8", "n1 gateway=192.0.2.254").update(t, "--allow stale"))
}

func TestWhatASpreadsheetDoesIsNoEdit(t *testing.T) {
	slow.Costly(t)
	threeNodes(t)
	file := exported(t)
	mangled := file.with("n1 extra.tag=7", "n2 extra.tag=1.23457E+11", "n3 extra.tag=1/5/2026", "n1 bmc_password=******", "n2 bmc_password=hunter3")
	assert.Regexp(t, `(?s)^0\n0 to change.*n\[1-3\]: extra.tag stays.*n2: bmc_password stays`, mangled.update(t, ""))
	allowed := mangled.update(t, "--allow secret")
	assert.Regexp(t, `^0\nn2: bmc_password: "\*+" -> "\*+"\n1 to change`, allowed)
	assert.NotContains(t, allowed, "hunter")

	for want, edits := range map[string][]string{
		"a spreadsheet has rounded":          {"n1 extra.tag=9.9E+11"},
		"extra.rack only change places":      {"n1 extra.rack=r3", "n2 extra.rack=r1", "n3 extra.rack=r2"},
		"name n2 would move here":            {"n1 name=n2", "n2 name=n1"},
		"BMC 127.1.0.2:16230 would move":     {"n1 bmc=127.1.0.2", "n2 bmc=127.1.0.1"},
		"ip 192.0.2.2 would move":            {"n1 ip=192.0.2.2/24", "n2 ip=192.0.2.1/24"},
		"belongs to the enrolled node n2":    {"n1 bmc=127.1.0.2"},
		"MAC 52:54:00:00:00:03 belongs":      {"n2 mac=52:54:00:00:00:03", "n3 mac=52:54:00:00:00:02"},
		"name n9 is also given":              {"n1 name=n9", "n2 name=n9"},
		"address of the BMC of the enrolled": {"n3 ip=127.1.0.1/8"},
		"not a placeholder":                  {"n1 bmc=TBD"},
		"is that of another node":            {"n1 uuid=", "n1 name=n2", "n2 uuid=", "n2 name=n1"},
		"has a row already":                  {"n2 uuid=", "n2 name=n1"},
	} {
		assert.Regexp(t, "(?s)^2\n.*nothing was changed.*"+want, file.with(edits...).update(t, ""))
	}
	require.Equal(t, file, exported(t))

	swapped := file.with("n1 name=n2", "n2 name=n1", "n2 bmc=127.1.0.3", "n3 bmc=127.1.0.2")
	require.Regexp(t, "^0\n", transcript("node set n3 --unset bmc")) // as an interrupted swap leaves it
	assert.Regexp(t, `(?s)^0\n.*changed: n\[1-3\]`, swapped.update(t, "--allow swap"))
	assert.Equal(t, nothingChanged, swapped.update(t, ""))
}

func TestAFileLeavesAMachineInUseAlone(t *testing.T) {
	api, _ := threeNodes(t)
	assert.Regexp(t, `^0\nn1: in_use: \(none\) -> "database"`, updateWith(t, "name,In use?\nn1,database\nn2,no\n", ""))
	file := exported(t)
	for _, edit := range []string{"n1 in_use=no", "n1 in_use=", "n1 retired=false", "n1 maintenance=false", "n1 retired_reason=old"} {
		assert.Regexp(t, "(?s)^0\n0 to change.*warning: n1: ", file.with(edit).update(t, "--clear-empty --allow in-use,stale"), edit)
	}
	for _, edit := range []string{"n1 bmc=127.1.0.9", "n1 bmc_port=16231", "n1 ip=192.0.2.9/24", "n1 mac=52:54:00:00:00:01", "n1 properties.root_device.serial=S"} {
		assert.Regexp(t, "^2\n.*the machine is in use.*--allow in-use", file.with(edit).update(t, ""), edit)
	}
	assert.Regexp(t, "^2\n.*the machine is in use.*--allow in-use", updateWith(t, "name,in_use,bmc\nn2,yes,127.1.0.77\n", ""))
	assert.Regexp(t, "^2\n.*ferrite node set NAME driver=redfish", updateWith(t, "name,driver,bmc\nn2,redfish,https://127.1.0.77\n", ""))
	assert.Regexp(t, "(?s)^0\n.*changed: n1", file.with("n1 bmc=127.1.0.9").update(t, "--allow in-use"))
	n, err := api.GetNode(t.Context(), "n1")
	require.NoError(t, err)
	assert.True(t, n.Retired && n.Maintenance)
}

// Each rival writes between the command's last reading of its node and the PATCH.
func TestAnUpdateOverwritesNoRivalAndIsCompletedByRepeating(t *testing.T) {
	api, address := threeNodes(t)
	rivals := map[string]func(){}
	for name, ops := range map[string][]client.Op{
		"n1": {{Op: "add", Path: "/extra/rack", Value: "rival"}},
		"n2": {{Op: "add", Path: "/extra/ticket", Value: "rival"}},
		"n3": {{Op: "add", Path: "/retired", Value: true}, {Op: "add", Path: "/retired_reason", Value: "In use when it was enrolled: db"}},
	} {
		n, err := api.GetNode(t.Context(), name)
		require.NoError(t, err)
		rivals["/v1/nodes/"+n.UUID] = sync.OnceFunc(func() {
			_, err := api.Patch(t.Context(), name, ops...)
			assert.NoError(t, err)
		})
	}
	target, err := url.Parse(address)
	require.NoError(t, err)
	defer api.Close() // the conductor's shutdown would wait for a connection that was never used
	forward := httputil.NewSingleHostReverseProxy(target)
	forward.Transport = &http.Transport{DisableKeepAlives: true}
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPatch {
			rivals[r.URL.Path]()
		}
		forward.ServeHTTP(w, r)
	}))
	defer proxy.Close()
	const file = "name,rack,bmc\nn1,r9,\nn2,r9,\nn3,r9,127.1.0.9\n"
	assert.Regexp(t, "(?s)^1\n.*changed: n2\n.*n3 failed: its machine has come into use.*n1 failed: somebody has changed its extra.rack.*repeat this command",
		updateWith(t, file, "--api "+proxy.URL))
	assert.Regexp(t, `(?s)^0\nn1: extra.rack: "rival" -> "r9".*changed: n\[1,3\]`, updateWith(t, file, "--allow in-use"))
}

func TestSerialNumbersRevealSwappedRows(t *testing.T) {
	bmcs := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 4 })
	api, _ := conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	rows := func(bmcOf ...int) string {
		text := "name,bmc,Service Tag\n"
		for i, bmc := range bmcOf {
			text += fmt.Sprintf("n%d,%s,sim-%[1]d\n", i, bmcs.Addr(bmc).Addr())
		}
		return text
	}
	require.NoError(t, os.WriteFile("in.csv", []byte(rows(0, 2, 1)), 0o600))
	enroll := fmt.Sprintf("node enroll -f in.csv --bmc-user admin --set bmc_password=password --bmc-port %d", bmcs.Addr(0).Port())
	succeeds(t, enroll)
	assert.Regexp(t, `(?s)^0\n0 to change, 0 new, 3 unchanged\n.*n\[0-2\]: the serial number is not compared`, updateWith(t, rows(0, 2, 1), ""))
	assert.Regexp(t, `^1\nmanageable, serial number confirmed: n0\nn1 failed: .*"sim-1", but the BMC reports "SIM-2"; the node is in maintenance.*the BMC's number for n2, so rows may be swapped`, transcript(enroll+" --wait"))
	n, err := api.GetNode(t.Context(), "n1")
	require.NoError(t, err)
	assert.True(t, n.Maintenance)
	assert.Regexp(t, `(?s)^1\n.*may be in use`, transcript("node provision provide n1"))

	assert.Regexp(t, `^2\n.*\(n1\): .*the first is that of n2`, updateWith(t, rows(0, 2, 1), ""))
	assert.Regexp(t, `(?s)^0\n.*changed, serial number confirmed: n\[1-2\]`, updateWith(t, rows(0, 1, 2), "--allow swap"))
	assert.Contains(t, updateWith(t, rows(0, 1, 2), ""), "the serial number of 3 equals")
	assert.Regexp(t, `(?s)^1\n.*n0 failed: .*reports "SIM-3"; the node is in maintenance`, updateWith(t, rows(3), ""))

	succeeds(t, "node maintenance off n0")
	bmcs.BMC(0).SetPassword("another")
	assert.Regexp(t, `(?s)^1\n.*n0 failed: it was changed; its BMC has not shown the serial number "sim-0".*refused.*the node is in maintenance`, updateWith(t, rows(0), ""))
}

func TestAFileCorrectsOrDropsTheExpectedSerialNumber(t *testing.T) {
	api, _ := conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	const row = "name,bmc,Service Tag\nn1,127.1.0.1,"
	require.NoError(t, os.WriteFile("in.csv", []byte(row+"WRONG\n"), 0o600))
	const enroll = "node enroll -f in.csv --bmc-user admin --set bmc_password=password"
	succeeds(t, enroll)

	assert.Regexp(t, "^0\n", updateWith(t, row+"RIGHT\n", ""))
	assert.Equal(t, "RIGHT", readNode(t, api, "n1").DriverInfo["expected_serial"])

	succeeds(t, enroll+" --ignore-columns serial")
	assert.NotContains(t, readNode(t, api, "n1").DriverInfo, "expected_serial")
}

func TestARefusalOfHeadingsPrintsTheCommandThatWorks(t *testing.T) {
	api, _ := conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("my sheet.csv", []byte("Hostname,Mgmt IP,ADMIN_MAC,ADMIN_IP,netmask,nameservers,disk,Model,Root Password,\"Kim's\n$(note)\"\n"+
		"n1,127.1.0.1,52:54:00:00:00:01,192.0.2.7,255.255.255.0,192.0.2.1|192.0.2.2,/dev/sda,C100,hunter2,x\n"), 0o600))
	code, _, refusal := ferrite("node", "enroll", "-f", "my sheet.csv", "--set", "bmc_password=hunter2")
	require.Equal(t, 2, code)
	lines := strings.Split(strings.TrimSpace(refusal), "\n")
	assert.Less(t, len(lines[0]), 140)
	assert.NotContains(t, refusal, "hunter2")

	words, err := exec.CommandContext(t.Context(), "sh", "-c", `ferrite() { printf '%s\n' "$@"; }; `+strings.Replace(lines[len(lines)-1], "******", "hunter2", 1)).Output()
	require.NoError(t, err)
	code, _, notes := ferrite(strings.Split(strings.TrimSpace(string(words)), "\n")...)
	require.Equal(t, 0, code, notes)
	n, err := api.GetNode(t.Context(), "n1")
	require.NoError(t, err)
	assert.Empty(t, n.Extra)
	assert.Equal(t, map[string]any{"root_device": map[string]any{"name": "/dev/sda"}}, n.Properties)
	assert.Regexp(t, `\nn1,127.1.0.1,52:54:00:00:00:01,192.0.2.7/24,192.0.2.1 192.0.2.2,`, transcript("node list -o csv"))
}

func TestSetGivesARangeOfAddresses(t *testing.T) {
	slow.Costly(t)
	threeNodes(t)
	before := exported(t)
	assert.Equal(t, "0\nwould get the request: n[1-3]\n", transcript("node set n[1-3] ip=192.0.2.[2-4]/24 --dry-run"))
	for command, want := range map[string]string{
		"n[1-3] ip=192.0.2.[2-3]/24":      "each of the 3 nodes.*found 2",
		"n[2-3] ip=192.0.2.[1-2]/24":      "192.0.2.1 is also the address of the enrolled node n1",
		"--select n* ip=192.0.2.[2-4]/24": "name the nodes instead",
		"n[1-2] bond=all":                 "n2: a bond needs at least two",
		"n[1-2] vlan=7 --detach":          "no job can do",
		"n1 ip=":                          "ip is empty",
	} {
		assert.Regexp(t, "^2\n.*"+want, transcript("node set "+command))
	}
	require.Equal(t, before, exported(t))
	assert.Equal(t, "0\nchanged: n[1-3]\n", transcript("node set n3,n[1-2] ip=192.0.2.[1-3]/24 vlan=7 extra.rack=r7"))
	assert.Regexp(t, `\nn1,.*,192.0.2.2/24,.*,r7,.*,7,.*\nn2,.*,192.0.2.3/24,.*\nn3,.*,192.0.2.1/24,`, transcript("node list -o csv"))
}
