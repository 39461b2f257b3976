// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func readPasswords(t *testing.T, name, text string) (Passwords, error) {
	t.Helper()
	name = filepath.Join(t.TempDir(), name)
	require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
	return ReadPasswords(name)
}

func TestEveryExportGivesTheSamePassword(t *testing.T) {
	for name, text := range map[string]string{
		"mysql.txt":   "uuid\tdriver_info\nu\t" + `{"ipmi_address": "old", "ipmi_password": "a\"\\,\u00e4"}`,
		"psql.txt":    "uuid,driver_info\n" + `u,"{""ipmi_password"": ""a\""\\,\u00e4""}"`,
		"admin.csv":   "Hostname;Password;Remarks\r\n" + `n1;"a""\,ä";spare`,
		"export.json": `[{"uuid": "U", "driver_info": {"ipmi_password": "a\"\\,ä"}}]`,
	} {
		passwords, err := readPasswords(t, name, text)
		require.NoError(t, err, name)
		info := map[string]any{"ipmi_address": "new", "ipmi_password": node.Masked, "snmp_secret": node.Masked}
		r := importNode(map[string]any{"uuid": "u", "name": "n1", "driver": "ipmi", "driver_info": info}, nil, nil)
		passwords.restore(r, drivers)
		assert.Equal(t, map[string]any{"ipmi_address": "new", "ipmi_password": `a"\,ä`}, r.Values["driver_info"], name)
		assert.Equal(t, []string{"driver_info.snmp_secret"}, r.Origin.Dropped)
	}
}

func TestBadExportsAreNamedWithoutTheirPasswords(t *testing.T) {
	for text, want := range map[string]string{
		"uuid\tdriver_info\nu\t{\"ipmi_password\": hunter2}": "f.csv:2: wanted a JSON object",
		"name,password\na,hunter2\na,b":                      "listed twice",
		"name,pw\na,hunter2":                                 "bmc_password or driver_info",
	} {
		_, err := readPasswords(t, "f.csv", text)
		require.ErrorContains(t, err, want)
		assert.NotContains(t, err.Error(), "hunter2")
	}
}
