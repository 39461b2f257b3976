// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"crypto/sha1" // compares lists and keeps no secret
	"fmt"
	"maps"
	"slices"
)

// The hook points of flows. Under disable_power_off, a machine that is described as off still runs, and is reset afterwards.
const (
	PrepareBoot    = "@prepare boot"    // a ramdisk is to boot, the agent's or the instance's; the machine is not switched off yet
	BeforeRamdisk  = "@before ramdisk"  // the machine is off and boots an agent next: a flow may do that several times
	BeforeInstance = "@before instance" // the machine is off and boots its instance next
	LoadRamdisk    = "@load ramdisk"    // it follows either of those two if the machine does not boot from its disk
	AfterRamdisk   = "@after ramdisk"   // the machine is off, and no ramdisk follows the agent's
	RamdiskStays   = "@ramdisk stays"   // instead of AfterRamdisk: a rescue or an inspection is done with its agent, and leaves the machine on
	TearDown       = "@tear down"       // the instance is being deleted; the node still names it, unless an earlier attempt has failed
	AfterFailure   = "@after failure"   // a flow with an agent, but no tear down, has failed or was aborted; a failure here stops no later part
	BeforePowerOn  = "@before power on" // a request switches on or reboots an active node with volumes; the machine may be running
)

// HookPart is a part that a network, storage or boot driver adds to the flows of its nodes. The driver's RunStep gets it under a permit
// and must finish it in that call, within a time limit of its own. A takeover repeats it, so it must be safe to run twice.
type HookPart struct {
	At        string // a hook point
	Interface string // the kind of interface for which it runs
	Step      string // plans store it, so a later version must still run a step that it no longer declares
}

// HookKinds are the interfaces that may declare parts, in the order in which these run. A boot may need the ports and volumes.
var HookKinds = []string{"network", "storage", "boot"}

// HookParts returns the parts that the drivers of a node declare.
func (d Drivers) HookParts(n *Node) (parts []HookPart) {
	for _, kind := range HookKinds {
		for _, p := range d.Of(n, kind).Parts {
			if p.Interface == kind {
				parts = append(parts, p)
			}
		}
	}
	return parts
}

// PartsDigest identifies the parts that the drivers declare, for comparison with other conductors; "" = they declare none.
func (d Drivers) PartsDigest() string {
	var text []byte
	for _, name := range slices.Sorted(maps.Keys(d)) {
		if parts := d[name].Parts; len(parts) > 0 {
			text = fmt.Appendf(text, "%q%q", name, parts)
		}
	}
	if text == nil {
		return ""
	}
	return fmt.Sprintf("%.4x", sha1.Sum(text))
}

// HookStep returns one of our steps that exist for a hook point, or none if no driver of the node has a part there.
func (d Drivers) HookStep(n *Node, at, name string) []StepSpec {
	if !slices.ContainsFunc(d.HookParts(n), func(p HookPart) bool { return p.At == at }) {
		return nil
	}
	return []StepSpec{{Step: name}}
}
