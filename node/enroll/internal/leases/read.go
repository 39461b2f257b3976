// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package leases

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"ferrite/internal/text/textfile"
)

const (
	keaHeader   = "address,hwaddr,client_id,"
	mostColumns = 12        // that a version of Kea writes; after an upgrade, it appends them below the old header
	maxSize     = 512 << 20 // about five million rows
)

// byAddress holds the newest lease of each address.
type byAddress map[netip.Addr]lease

// Read reads a lease file of dnsmasq, or one of Kea with the files that its cleanup has made.
func Read(name string) (Table, error) {
	newest := byAddress{}
	isKea, err := newest.addOlder(name)
	if err == nil && isKea {
		err = newest.addCleanedUp(name)
	}
	if err != nil {
		return nil, err
	}

	table := Table{}
	for _, l := range newest {
		table[l.mac] = append(table[l.mac], l)
	}
	return table, nil
}

// addCleanedUp follows the way of Kea's rows, so that a running cleanup hides none. That renames the file to NAME.1, and merges it with
// NAME.2 into NAME.completed, which then replaces both.
func (b byAddress) addCleanedUp(name string) error {
	for _, suffix := range []string{".1", ".completed", ".2"} {
		_, err := b.addOlder(name + suffix)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil || suffix == ".completed" {
			return err
		}
	}
	return nil
}

// addOlder adds the addresses of a file that no newer file has. Kea appends, so the last row of an address counts.
func (b byAddress) addOlder(name string) (isKea bool, _ error) {
	text, err := readText(name)
	if err != nil {
		return false, err
	}
	lines := strings.Split(strings.TrimLeft(string(text), "\r\n"), "\n")
	isKea = strings.HasPrefix(lines[0], keaHeader)
	parse := parseDnsmasq
	if isKea {
		parse = keaColumns(strings.Split(strings.TrimSpace(lines[0]), ",")).parse
	}

	var found []lease
	for i, line := range lines {
		line = strings.TrimSpace(line)
		if i > 0 && strings.Contains(line, keaHeader) { // the rows do not show which file was the newest
			return false, fmt.Errorf("%s: line %d begins another file: wanted Kea's files side by side, and the name of the .csv", name, i+1)
		}
		if line == "" {
			continue
		}
		l, err := parse(line)
		unfinished := i > 0 && i == len(lines)-1
		if err != nil && !unfinished && !isKea { // Kea itself skips a bad row
			return false, fmt.Errorf("%s: line %d is no lease: wanted the unchanged IPv4 lease file of dnsmasq or Kea, "+
				"like /var/lib/misc/dnsmasq.leases or /var/lib/kea/kea-leases4.csv", name, i+1)
		}
		if err == nil && l.address.Is4() {
			found = append(found, l)
		}
	}

	for _, l := range slices.Backward(found) {
		if _, known := b[l.address]; !known {
			b[l.address] = l
		}
	}
	return isKea, nil
}

func readText(name string) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	raw, err := io.ReadAll(io.LimitReader(file, maxSize+1))
	if err != nil || len(raw) > maxSize {
		return nil, cmp.Or(err, fmt.Errorf("%s has more than %d MiB: if it is Kea's, let its cleanup run (lfc-interval)", name, maxSize>>20))
	}
	return textfile.Decode(raw), nil
}

var errFields = errors.New("the line has a wrong number of fields")

// parseDnsmasq reads "EXPIRY MAC ADDRESS NAME CLIENT". The other lines of such a file give a lease without an IPv4 address.
func parseDnsmasq(line string) (l lease, _ error) {
	fields := strings.Fields(line)
	if slices.Contains([]string{"duid", "vendorclass", "agent-info"}, fields[0]) {
		return l, nil
	}
	if len(fields) < 5 {
		return l, errFields
	}

	expiry, badExpiry := strconv.ParseInt(fields[0], 10, 64)
	address, badAddress := netip.ParseAddr(fields[2])
	l = lease{address: address, mac: ParseMAC(fields[1])}
	if expiry != 0 {
		l.expires = time.Unix(expiry, 0)
	}
	return l, cmp.Or(badExpiry, badAddress)
}

// keaColumns is the header of Kea's file, which has grown with its versions. Kea escapes commas, and quotes nothing.
type keaColumns []string

func (c keaColumns) parse(line string) (lease, error) {
	cells := strings.Split(line, ",")
	if len(cells) < len(c) || len(cells) > max(len(c), mostColumns) { // a torn row has the next one on its line
		return lease{}, errFields
	}
	cell := func(column string) string {
		if i := slices.Index(c, column); i >= 0 {
			return cells[i]
		}
		return ""
	}

	address, badAddress := netip.ParseAddr(cell("address"))
	expiry, badExpiry := strconv.ParseInt(cell("expire"), 10, 64)
	lifetime, badLifetime := strconv.ParseUint(cell("valid_lifetime"), 10, 32)
	state, badState := strconv.Atoi(cell("state"))
	l := lease{address: address, mac: ParseMAC(cell("hwaddr")), expires: time.Unix(expiry, 0), ended: lifetime == 0 || state != 0}
	return l, cmp.Or(badAddress, badExpiry, badLifetime, badState)
}
