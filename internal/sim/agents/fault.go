// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
)

// Fault is what goes wrong with a machine's agent.
type Fault string

// The faults. Those that say "once" are over with the next start of the machine.
const (
	Dies        Fault = "dies"
	Reboots     Fault = "reboots"
	Hangs       Fault = "hangs"
	Late        Fault = "late"
	Busy        Fault = "busy"
	Versions    Fault = "versions"
	Upgraded    Fault = "upgraded"
	Certificate Fault = "certificate"
	Silent      Fault = "silent"
	Token       Fault = "token"
	Image       Fault = "image"
	Poisoned    Fault = "poisoned"
	Clock       Fault = "clock"
	Deaf        Fault = "deaf"
	StaysOn     Fault = "stays-on"
	HangsUp     Fault = "hangs-up"

	NoBMCAddress Fault = "no-bmc-address"
	FixedOrder   Fault = "fixed-order"
)

var faults = []struct {
	name Fault
	does string
}{
	{Dies, "crashes once in its first three steps and restarts without its token, as after a network boot"},
	{Reboots, "is in a machine that restarts by itself, once, in one of its first three steps"},
	{Hangs, "freezes once in its first three steps: no heartbeat, answer or lookup until the machine restarts"},
	{Late, "takes 1 to 5 s for each answer"},
	{Busy, "refuses every other command as busy while it is idle"},
	{Versions, "changes its hardware managers once, after its steps were read"},
	{Upgraded, "crashes once in its second step; after that its ramdisk has other hardware managers, which also run erase_pstore"},
	{Certificate, "once presents a certificate that differs from the one in its heartbeats"},
	{Silent, "loses two of three heartbeats"},
	{Token, "once finds that an earlier lookup took its token"},
	{Image, "gets only the first half of its first image"},
	{Poisoned, "answers 500 to each request for command status after its first step, once"},
	{Clock, "has its clock at 1970"},
	{Deaf, "answers nothing once a request waits for a command, until that has ended, like agent 10.2"},
	{StaysOn, "fails the command to power off, before it has flushed the disks"},
	{HangsUp, "begins each command, and closes the connection without an answer to every other one"},
	{NoBMCAddress, "cannot ask its BMC in band, so its inventory has the BMC address 0.0.0.0"},
	{FixedOrder, "is in a machine that tries its CD, the network and then its disk, regardless of the boot device"},
}

// Faults lists all faults.
func Faults() []Fault {
	out := make([]Fault, len(faults))
	for i, f := range faults {
		out[i] = f.name
	}
	return out
}

// Does describes the fault; "" = there is no such fault.
func (f Fault) Does() string {
	for _, x := range faults {
		if x.name == f {
			return x.does
		}
	}
	return ""
}

func (f Fault) valid() error {
	if f != "" && f.Does() == "" {
		names := strings.Trim(fmt.Sprint(Faults()), "[]")
		return fmt.Errorf("agents: there is no fault %q: wanted one of %s", string(f), names)
	}
	return nil
}

func checkFaults(shares map[Fault]float64) error {
	sum := 0.0
	for _, f := range slices.Sorted(maps.Keys(shares)) {
		if err := f.valid(); err != nil || f == "" {
			return fmt.Errorf("agents: fault %q: %w", string(f), f.valid())
		}
		if s := shares[f]; !(s >= 0 && s <= 1) {
			return fmt.Errorf("agents: fault %s has share %v: wanted one from 0 to 1", f, s)
		}
		sum += shares[f]
	}
	if sum > 1.000001 {
		return fmt.Errorf("agents: the shares of faults sum up to %v: wanted 1 at most, since an agent has one", sum)
	}
	return nil
}

// spread assigns each fault to its share of the machines, chosen by the seed alone.
func (f *Farm) spread() {
	order := rand.New(rand.NewPCG(uint64(f.cfg.Seed), 0)).Perm(len(f.machines))
	for _, fault := range slices.Sorted(maps.Keys(f.cfg.Faults)) {
		n := min(int(f.cfg.Faults[fault]*float64(len(f.machines))+0.5), len(order))
		for _, i := range order[:n] {
			f.machines[i].fault = fault
		}
		order = order[n:]
	}
}
