// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"maps"
	"slices"
)

// checkClaims refuses a name, BMC, MAC or IP address that two nodes would have. One that another node gives up in the same file is a risk.
func (u *updater) checkClaims(rows []*rowUpdate) {
	claimed := map[string]string{} // who gets a thing, by a text like "name n1"
	for _, m := range u.New {
		claimed["name "+m.Name], claimed["BMC "+m.BMC] = m.Name, m.Name
		for _, mac := range m.MACs() {
			claimed["MAC "+mac] = m.Name
		}
	}
	byBMC := map[string]*Stored{}
	for _, e := range u.enrolled {
		byBMC[u.Drivers.MachineOf(e.probe())] = u.byUUID[e.UUID]
	}
	for _, r := range rows {
		if e := r.edited("name"); e != nil {
			r.claim(claimed, "name "+e.text, u.byName[e.text], func(other *rowUpdate) string { return other.keyIfEdited("name") })
		}
		if r.moved != nil {
			if bmc := u.Drivers.MachineOf(r.moved.probe()); bmc != "" {
				r.claim(claimed, "BMC "+bmc, byBMC[bmc], (*rowUpdate).leavesBMC)
			}
		}
		for _, p := range r.ports {
			if mac := p.mac(); mac != "" { // a port has more than its address, so it moves by hand
				r.claim(claimed, "MAC "+mac, u.byMAC[mac], func(*rowUpdate) string { return "" })
			}
		}
	}
	u.checkOutlets(rows)
	u.checkIPs(rows)
}

func (r *rowUpdate) keyIfEdited(key string) string {
	if r.edited(key) == nil {
		return ""
	}
	return key
}

// leavesBMC returns the cell that the node gives up to leave its BMC; "" = it stays at that address. Only an edited cell can be given up,
// because only then a repeated update brings it back.
func (r *rowUpdate) leavesBMC() string {
	if r.moved == nil {
		return ""
	}
	return r.keyIfEdited("driver_info." + r.updater.Drivers.Of(r.node.probe(), "power").Reach.Address)
}

// claim gives a thing to the row's node. holder has it now, or is nil. leaves returns the cell by which a holder gives it up, or "".
func (r *rowUpdate) claim(claimed map[string]string, thing string, holder *Stored, leaves func(*rowUpdate) string) {
	if first := claimed[thing]; first != "" {
		r.refuse("%s is also given for %s", thing, first)
		return
	}
	if claimed[thing] = r.Name; holder == nil || holder == r.node {
		return
	}
	other := r.updater.rows[holder.UUID]
	if other == nil || leaves(other) == "" {
		r.refuse("%s belongs to the enrolled node %s: check whether a column was sorted, or first take it from that node", thing, holder.label())
		return
	}
	r.risk(RiskSwap, "%s would move here from %s, as after sorting a single column", thing, holder.label())
	other.yields = append(other.yields, leaves(other))
	r.Needs = append(r.Needs, other.Change)
}

func (u *updater) checkIPs(rows []*rowUpdate) {
	book := newAddressBook(u.enrolled, u.Drivers)
	before := maps.Clone(book)
	networkOf := func(r *rowUpdate) map[string]any {
		if e := r.edited("network_data"); e != nil {
			data, _ := e.value.(map[string]any)
			return data
		}
		return r.node.NetworkData
	}
	for _, r := range rows {
		book.release(&r.node.Enrolled, networkOf(r))
		if r.moved != nil {
			book.addBMC(u.Drivers.Endpoint(r.moved.probe()), r.Name)
		}
	}
	for _, m := range u.New {
		book.addBMC(m.endpoint, m.Name)
		_ = book.claim(m.IPs, holder{name: m.Name}) // Plan has reported a conflict
	}
	for _, r := range rows {
		added := addedIPs(r.node.NetworkData, networkOf(r))
		if err := book.claim(added, holder{r.UUID, r.Name}); err != nil {
			r.refuse("%s", err)
			continue
		}
		for _, ip := range added {
			if had := before[ip.Addr()]; had.uuid != "" && had.uuid != r.UUID {
				r.risk(RiskSwap, "ip %s would move here from %s, as after sorting a single column", ip.Addr(), had.name)
			}
		}
	}
}

// fewestSorted is from how many rows on a column whose values only change places is taken for a sorted one.
const fewestSorted = 3

// checkSorted finds the other columns whose values have only changed places. A value that has made room for an empty cell counts too.
func (u *updater) checkSorted(rows []*rowUpdate) {
	type tally struct {
		first   *rowUpdate
		rows    int
		balance map[string]int // of each text: how often it comes, less how often it goes
	}
	columns := map[string]*tally{}
	count := func(r *rowUpdate, key, from, to string) {
		if columns[key] == nil {
			columns[key] = &tally{first: r, balance: map[string]int{}}
		}
		t := columns[key]
		t.rows++
		t.balance[from]--
		t.balance[to]++
	}
	for _, r := range rows {
		for _, d := range r.Differences {
			if d.Old != d.New && !slices.Contains([]string{"name", "bmc", "mac", "ip"}, d.Column) {
				count(r, d.key, d.Old, d.New)
			}
		}
		for _, key := range r.emptied {
			if !u.ClearEmpty {
				count(r, key, r.shown(key, r.cells[key]), "")
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(columns)) {
		t := columns[key]
		maps.DeleteFunc(t.balance, func(_ string, n int) bool { return n == 0 })
		if t.rows >= fewestSorted && len(t.balance) == 0 {
			t.first.risk(RiskSwap, "the values of %s only change places among %d rows, as after sorting that column alone", t.first.column(key), t.rows)
		}
	}
}
