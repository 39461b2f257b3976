// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestALiftedMarkReturnsOnlyIfAllowed(t *testing.T) { // F4
	conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	const rows = "name,driver,provision_state\nn1,fake-hardware,active\nn2,fake-hardware,active\n"
	marked := func() string {
		_, names, _ := ferrite("node", "list", "--select", "retired=true", "-o", "csv", "--fields", "name", "--sort", "name")
		return names
	}
	require.NoError(t, os.WriteFile("nodes.csv", []byte(rows), 0o600))
	succeeds(t, "node enroll -f nodes.csv --ignore-other-columns")
	require.Equal(t, "name\nn1\nn2\n", marked())
	_, report, _ := ferrite("node", "list", "-o", "csv", "--fields", "name,retired,retired_reason,maintenance")
	for _, command := range []string{
		"node set n[1-2] retired=false maintenance=false", "node provision manage n[1-2] --wait", "node provision provide n2 --wait --yes",
		"node set n2 instance_uuid=00000000-0000-4000-8000-000000000001",
	} {
		succeeds(t, command)
	}

	assert.Regexp(t, "(?s)^0\n0 to change.*n1: the file says in use", updateWith(t, report, ""))
	assert.Regexp(t, "(?s)^0\n.*0 to change, 1 new.*n1: .*an operator has released.*n2: .*available", updateWith(t, rows+"n3,fake-hardware,active\n", ""))
	assert.Regexp(t, "(?s)^0\n.*n1: .*--allow mark.*n2: .*--ignore-columns in_use", transcript("node enroll -f nodes.csv"))
	require.Equal(t, "name\nn3\n", marked())

	for _, input := range []string{"--file", "--update"} {
		assert.Regexp(t, "(?s)^1\n.*n2 failed: .*reserved for an instance", transcript("node enroll --allow mark "+input+" nodes.csv"))
		require.Equal(t, "name\nn1\nn3\n", marked())
		succeeds(t, "node set n1 retired=false maintenance=false")
	}
}

func TestABareHostKeepsTheURLOfItsBMC(t *testing.T) {
	conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	succeeds(t, "node enroll n1 --driver redfish --bmc http://127.1.0.1:18000 --set bmc_password=x")
	const devices = "Name,Status,OOB IP\nn1,Staged,"
	assert.Regexp(t, "(?s)^0\n0 to change.*keeps its scheme and port", updateWith(t, devices+"127.1.0.1/24", ""))
	for _, other := range []string{"127.1.0.2/24", "https://127.1.0.1"} {
		assert.Regexp(t, "^0\nn1: bmc: ", updateWith(t, devices+other, "--dry-run"))
	}
}
