// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"fmt"
	"slices"
	"sync"

	"github.com/cespare/xxhash/v2"
)

// offer is a set of drivers that at least one conductor of a group has.
type offer struct {
	group, encoded string
	drivers        Drivers
	counts         bool // false = only a joining member has it, which may yet be refused
	takes          bool // a live member that has it takes keys
}

// offers is what a View knows about conductors with different drivers.
type offers struct {
	all []offer

	mu       sync.RWMutex
	narrowed map[string]*View // by a byte for each of all, 1 = its conductors are in that View
}

// ByDriver returns a View that places keys by the members' drivers too (L4). absent are the conductors that belong to the cluster but are
// down or joining, with the drivers of their last run. It returns v itself if all have the same drivers.
func (v *View) ByDriver(absent []Member) *View {
	var all []offer
	var counted []string
	digest := v.digest
	for _, m := range slices.Concat(v.Members, absent) {
		if m.Drivers == "" {
			continue
		}
		i := slices.IndexFunc(all, m.has)
		if i < 0 {
			i = len(all)
			all = append(all, offer{group: m.Group, encoded: m.Drivers})
		}
		if !m.Joining {
			all[i].counts = true
			counted = append(counted, m.Drivers)
		}
		digest = xxhash.Sum64(fmt.Appendln(nil, digest, m.Name, m.Group, m.Drivers))
	}
	if len(slices.Compact(counted)) < 2 {
		return v
	}
	for i := range all {
		all[i].drivers = DecodeDrivers(all[i].encoded)
		all[i].takes = slices.ContainsFunc(v.Members, func(m Member) bool { return m.has(all[i]) && m.Takes(m.Group) })
	}
	out := *v
	out.Absent, out.digest, out.offers = absent, digest, &offers{all: all, narrowed: map[string]*View{}}
	return &out
}

func (m *Member) has(o offer) bool { return m.Group == o.group && m.Drivers == o.encoded }

// DriversDiffer reports whether the View places keys by driver.
func (v *View) DriversDiffer() bool { return v.offers != nil }

// Among returns the View of those conductors of a group whose drivers get the highest score from fit. Absent ones compete too, so that
// a key waits for its conductor, and does not pass to one that could do less for it. It returns v itself unless the drivers differ.
func (v *View) Among(group string, fit func(Drivers) int) *View {
	return v.among(fit, func(o offer) bool { return o.group == group })
}

// AmongTakers is like Among, but only the conductors that take keys now compete.
func (v *View) AmongTakers(group string, fit func(Drivers) int) *View {
	return v.among(fit, func(o offer) bool { return o.group == group && o.takes })
}

func (v *View) among(fit func(Drivers) int, competes func(offer) bool) *View {
	if v.offers == nil {
		return v
	}
	scores, best := make([]int, len(v.offers.all)), -1
	var drivers Drivers
	for i, o := range v.offers.all {
		if !competes(o) {
			continue
		}
		scores[i] = fit(o.drivers)
		if o.counts && scores[i] > best {
			best, drivers = scores[i], o.drivers
		}
	}
	chosen := make([]byte, len(scores))
	for i, o := range v.offers.all {
		if competes(o) && scores[i] >= best {
			chosen[i] = 1
		}
	}
	v.offers.mu.RLock()
	narrow := v.offers.narrowed[string(chosen)]
	v.offers.mu.RUnlock()
	if narrow == nil {
		narrow = v.narrow(chosen)
		narrow.Drivers = drivers
		v.offers.mu.Lock()
		v.offers.narrowed[string(chosen)] = narrow
		v.offers.mu.Unlock()
	}
	return narrow
}

// narrow returns the View of the conductors that have one of the chosen offers.
func (v *View) narrow(chosen []byte) *View {
	var unfit []uint64
	leftOut := func(m Member) bool {
		i := slices.IndexFunc(v.offers.all, m.has)
		if i >= 0 && chosen[i] == 1 {
			return false
		}
		if !m.Joining { // its entry among the absent ones decides
			unfit = append(unfit, seedOf(m.Name))
		}
		return true
	}
	out := NewView(v.Seq, slices.DeleteFunc(slices.Clone(v.Members), leftOut))
	out.Absent = slices.DeleteFunc(slices.Clone(v.Absent), leftOut)
	for i := range out.held { // a cordoned member never shared these keys with conductors that lack their drivers
		out.held[i].others = slices.DeleteFunc(out.held[i].others, func(seed uint64) bool { return slices.Contains(unfit, seed) })
	}
	return out
}
