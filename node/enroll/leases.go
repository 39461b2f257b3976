// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"ferrite/node"
	"ferrite/node/enroll/internal/leases"
)

// A heading like "Mgmt MAC" may as well mean a card of the machine, so it is only suggested.
const (
	bmcWord = `(bmc|ipmi|i?drac|ilo|xcc|imm|cimc|i?lom|irmc|ibmc|oob|redfish)_?\d*(_?(lan|nic|port|dedicated|shared|mgmt|management)_?\d?)*`
	macWord = `mac(_?(addr|address|adresse|id))?(_?\d)?`
)

var bmcMACHeading = regexp.MustCompile(`^(` + bmcWord + `_?` + macWord + `|` + macWord + `_?` + bmcWord + `)$`)

// holdsBMCMAC reports whether a column is bmc_mac under any heading. A sheet may have one for each vendor, or for each port of a BMC.
func holdsBMCMAC(key string) bool {
	return strings.Contains(key, "mac") && bmcMACHeading.MatchString(noteName(key))
}

// bmcMACColumns returns the columns in which a record has MAC addresses of its BMC.
func (r Record) bmcMACColumns() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.Values)), func(key string) bool { return !holdsBMCMAC(key) })
}

// UseLeases makes [Plan] and [PlanUpdate] look up the BMCs that have no address in a lease file of dnsmasq or Kea. A new machine
// without exactly one valid lease gets a Refusal, and an enrolled one keeps its address.
func UseLeases(records []Record, file string) error {
	table, err := leases.Read(file)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(records, func(r Record) bool { return len(r.bmcMACColumns()) > 0 }) {
		return errors.New("no row has the MAC address of its BMC: name that column bmc_mac, or map it with --column HEADING=bmc_mac")
	}

	for i := range records {
		records[i].leases = table
	}
	return nil
}

// leasedAddress returns the address that a record's BMC has been given.
func (r Record) leasedAddress() (string, error) {
	var macs []string
	for _, key := range r.bmcMACColumns() {
		text := words(r.Values[key])
		if mac := leases.ParseMAC(text); mac != "" {
			macs = append(macs, mac)
		} else if !isPlaceholder(text) { // it is not quoted, because a shifted cell may hold a password
			return "", fmt.Errorf("%s is no MAC address like 3c:ec:ef:00:00:28; in a spreadsheet, format that column as text and enter it again", key)
		}
	}
	if len(macs) == 0 {
		return "", errors.New("the row has neither bmc nor bmc_mac")
	}

	slices.Sort(macs)
	address, err := r.leases.Address(slices.Compact(macs), time.Now())
	return address.String(), err
}

// takeLeasePort removes bmc_port from a row that will get a leased address, if its driver wants the port in that address.
func (r *Record) takeLeasePort(defaults map[string]any, reach node.Reach) (port string, otherDefaults map[string]any) {
	hasAddress := r.Values["bmc"] != nil && !isPlaceholder(words(r.Values["bmc"]))
	if r.leases == nil || !reach.URL || hasAddress {
		return "", defaults
	}
	port = cmp.Or(words(r.Values["bmc_port"]), words(defaults["bmc_port"]))
	r.Values = node.Without(r.Values, "bmc_port")
	return port, node.Without(defaults, "bmc_port")
}

// readLease gives the body the address of its BMC, unless it has one. port is from takeLeasePort.
func (m *Machine) readLease(r Record, reach node.Reach, port string) {
	info, _ := m.Body["driver_info"].(map[string]any)
	given := strings.TrimSpace(words(info[reach.Address]))
	if r.leases == nil || reach.Address == "" {
		return
	}
	if given != "" && !isPlaceholder(given) {
		return
	}

	address, err := r.leasedAddress()
	if err != nil {
		m.Body["driver_info"] = node.Without(info, reach.Address)
		m.Refusal, m.lacksBMC = err, true
		return
	}
	if port != "" {
		address += ":" + port
	}
	m.Body["driver_info"] = node.With(info, reach.Address, address)
	m.leased = true
}

// followLease puts the leased address of an enrolled node's BMC into a row that has none.
func (r *rowUpdate) followLease() {
	key := "driver_info." + r.reach.Address
	hasAddress := func(column string) bool {
		given := words(r.record.Values[column])
		return given != "" && !isPlaceholder(given)
	}
	looksUp := r.record.leases != nil && r.reach.Address != ""
	if !looksUp || hasAddress("bmc") || hasAddress(key) {
		return
	}

	port, _ := r.record.takeLeasePort(nil, r.reach)
	r.record.Values = node.Without(r.record.Values, "bmc", key)
	address, err := r.record.leasedAddress()
	if err != nil {
		r.note("bmc stays: %s", err)
		return
	}
	r.record.Values = node.With(r.record.Values, "bmc", withHost(r.cells[key], address, port))
	r.leased = true
}

// expectSameMachine has the node's serial number compared at a leased address, if the row has none. The conductor alone would take a
// stranger that is off for a new board, but a lease may be out of date. In a person's maintenance, the board may really be new.
func (r *rowUpdate) expectSameMachine() {
	inRepair := r.node.Fields["maintenance"] == true && textOf(r.node.Fields, "fault") == ""
	mayDiffer := inRepair || r.record.file.leftOut["serial"]
	if r.leased && r.moved != nil && !mayDiffer {
		r.Serial = cmp.Or(r.Serial, textOf(r.node.Fields, "serial"))
	}
}

// hostOfAddress splits a BMC's address into its scheme, its port and its path.
var hostOfAddress = regexp.MustCompile(`^(\w+://)?(?:\[.*\]|[^:/]*)(:\d+)?(/.*)?$`)

// withHost returns an address with another host, and with another port unless that is empty.
func withHost(address, host, port string) string {
	if port != "" {
		port = ":" + port
	}
	parts := hostOfAddress.FindStringSubmatch(address)
	if parts == nil { // a bare IPv6 address
		return host + port
	}
	return parts[1] + host + cmp.Or(port, parts[2]) + parts[3]
}

// checkLease fails a machine whose lease contradicts an enrolled node. The file is not at fault, so its other rows go on.
// own is the BMC of the machine's node, and holder the node with the leased address; "" and nil = there is none.
func (m *Machine) checkLease(own string, holder *Enrolled) {
	switch {
	case !m.leased:
		return
	case own != "" && own != m.BMC:
		m.Refusal = fmt.Errorf(`its lease leads to %s, but its node has the BMC %s: if that has moved, use --update instead of --file`, m.BMC, own)
	case holder != nil && holder.label() != m.Name:
		m.Refusal = fmt.Errorf(`its lease leads to %s, the BMC of the node %s: if that has moved, first apply its row with --update`, m.BMC, holder.label())
	default:
		return
	}
	m.BMC, m.lacksBMC = "", true
}
