// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package leases

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

const (
	card   = "3c:ec:ef:00:00:28"
	header = "address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,state,user_context\n"
)

var now = time.Unix(1000, 0)

// read takes the contents of files by their suffixes.
func read(t *testing.T, files map[string]string) (Table, error) {
	t.Helper()
	name := filepath.Join(t.TempDir(), "leases")
	for suffix, text := range files {
		require.NoError(t, os.WriteFile(name+suffix, []byte(text), 0o600))
	}
	return Read(name)
}

func keaRow(host int, mac string, lifetime, state int) string {
	return fmt.Sprintf("192.0.2.%d,%s,,%d,2000,1,0,0,a&#x2cb,%d,\n", host, mac, lifetime, state)
}

func TestACardNeedsExactlyOneValidLease(t *testing.T) {
	const (
		none  = "no lease for " + card
		first = "2000 " + card + " 192.0.2.1 bmc *\n"
	)
	held, released, elsewhere := keaRow(1, card, 60, 0), keaRow(1, card, 0, 0), keaRow(2, card, 60, 0)
	for name, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"dnsmasq":         {map[string]string{"": first + "duid 00:01\n2000 T77 2001:db8::1 * 00:03\n"}, "192.0.2.1"},
		"never expires":   {map[string]string{"": "0 " + card + " 192.0.2.1 * *"}, "192.0.2.1"},
		"expired":         {map[string]string{"": "999 " + card + " 192.0.2.1 * *\n"}, "the lease for " + card + " expired at 1970-01-01T00:16:39Z"},
		"one has expired": {map[string]string{"": first + "999 " + card + " 192.0.2.2 * *\n"}, "192.0.2.1"},
		"two":             {map[string]string{"": first + "0 " + card + " 192.0.2.2 * 0a\n"}, "2 leases for " + card + " (192.0.2.1, 192.0.2.2): put the right address into the column bmc"},
		"empty":           {map[string]string{"": ""}, none},
		"half a line":     {map[string]string{"": "duid 00:01\n2000 " + card + " 192.0.2.1"}, none},
		"a rotated copy":  {map[string]string{"": "duid 00:01\n", ".1": first}, none},
		"Kea, renewed":    {map[string]string{"": header + held + held}, "192.0.2.1"},
		"from Windows":    {map[string]string{"": "\uFEFF" + strings.ReplaceAll(header+held, "\n", "\r\n")}, "192.0.2.1"},
		"released":        {map[string]string{"": header + held + released}, none},
		"declined":        {map[string]string{"": header + held + keaRow(1, "", 60, 1)}, none},
		"reclaimed":       {map[string]string{"": header + held + keaRow(1, card, 60, 2)}, none},
		"given to others": {map[string]string{"": header + held + keaRow(1, "3c:ec:ef:00:00:29", 60, 0)}, none},
		"half a row":      {map[string]string{"": header + held + elsewhere[:40]}, "192.0.2.1"},
		"cleaned up":      {map[string]string{"": header, ".2": header + held}, "192.0.2.1"},
		"during cleanup":  {map[string]string{"": header + elsewhere, ".1": header + released, ".2": header + held}, "192.0.2.2"},
		"its last moment": {map[string]string{"": header, ".completed": header + elsewhere, ".2": header + held}, "192.0.2.2"},
		"a bad row":       {map[string]string{"": header + "192.0.2.2," + card + "\n" + held}, "192.0.2.1"},
		"after a crash":   {map[string]string{"": header + strings.Repeat("\x00", 1<<20) + elsewhere + held}, "192.0.2.1"},
		"Kea, upgraded":   {map[string]string{"": header + strings.Replace(held, "\n", ",0\n", 1)}, "192.0.2.1"},
	} {
		table, err := read(t, c.files)
		require.NoError(t, err, name)
		address, err := table.Address([]string{card}, now)
		got := address.String()
		if err != nil {
			got = err.Error()
		}
		assert.Equal(t, c.want, got, name)
	}
}

func TestOtherFilesAreRefusedAndNotQuoted(t *testing.T) {
	for text, line := range map[string]int{
		"name,bmc_mac,password\nn1," + card + ",hunter2\n": 1,
		"hunter2":                         1,
		"# dhcpd\nlease 192.0.2.1 {\n}\n": 1,
		"address,duid,valid_lifetime,expire,subnet_id\n":            1,
		"0 " + card + " 192.0.2.1 * *\nhunter2\n":                   2,
		"address,hwaddr,password\n192.0.2.1," + card + ",hunter2\n": 1,
	} {
		_, err := read(t, map[string]string{"": text})
		require.ErrorContains(t, err, fmt.Sprintf("line %d is no lease: wanted", line), text)
		assert.NotContains(t, err.Error(), "hunter2")
	}
}

// Kea 2.2 appends to a torn row, and later discards that line.
func TestATornRowIsSkippedWhereverItEnds(t *testing.T) {
	torn := keaRow(2, card, 60, 0)
	for end := 1; end < len(torn); end++ {
		table, err := read(t, map[string]string{"": header + torn[:end] + keaRow(3, card, 60, 0) + keaRow(1, card, 60, 0)})
		require.NoError(t, err, end)
		address, err := table.Address([]string{card}, now)
		require.NoError(t, err, end)
		assert.Equal(t, "192.0.2.1", address.String(), end)
	}
}

func TestJoinedFilesAreRefused(t *testing.T) {
	row := keaRow(1, card, 60, 0)
	for _, first := range []string{header + row, header + row + row[:20]} {
		_, err := read(t, map[string]string{"": first + header + row})
		assert.ErrorContains(t, err, "line 3 begins another file")
	}
}

func TestAFileOfKeaMayBeLargerThanASheet(t *testing.T) {
	slow.Costly(t)
	renewal := strings.Replace(keaRow(2, card, 60, 0), "\n", strings.Repeat("x", 1<<10)+"\n", 1)
	table, err := read(t, map[string]string{"": header + strings.Repeat(renewal, 1<<16) + keaRow(2, card, 0, 0) + keaRow(1, card, 60, 0)})
	require.NoError(t, err)
	address, err := table.Address([]string{card}, now)
	require.NoError(t, err)
	assert.Equal(t, "192.0.2.1", address.String())
}

func TestSpellingsOfAMACAddress(t *testing.T) {
	for _, text := range []string{
		"3C:EC:EF:00:00:28", "3C-EC-EF-00-00-28", "3CECEF000028", "3cec.ef00.0028", "3cec-ef00-0028", "3cecef-000028",
		" 3C EC EF 00 00 28 ", "3c:ec:ef:0:0:28", "3C–EC–EF–00–00–28", "3CEC\u00a0EF00\u00a00028",
	} {
		assert.Equal(t, card, ParseMAC(text), text)
	}
	for _, text := range []string{"", "2590123456", "3.00E+11", "3cec.ef0.00028", "3CECEF00002O", "3c:ec:ef:00:00", "01:" + card, "192.168.100.200"} {
		assert.Empty(t, ParseMAC(text), text)
	}
}
