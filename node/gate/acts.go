// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package gate

import "strings"

// Acts is a set of things that work may do. The empty set declares nothing, and so counts as all of them.
type Acts uint32

// Acts on a machine.
const (
	Reads Acts = 1 << iota // it changes nothing that a protection is about; a light, a console and a subscription count as this
	Starts
	SwitchesOff
	Reboots
	TakesDown // a flow does either of the last two in its course, as far as disable_power_off allows
	MayCrash  // Ferrite does not see what becomes of the running system
	SetsBoot
	Configures
	Erases
	Flashes
	FlashesAtOnce // a flow does that before it has switched the machine off
	ResetsBMC
	Binds

	// Acts on the node's record.

	Provisions
	Offers
	EndsInstance
	Examines
	Resumes
	Forgets

	// Undeclared is the act of work that declares nothing. Every protection stops it.
	Undeclared

	// All is what such work counts as.
	All = Undeclared<<1 - 1
)

// Cuts are the acts that take the power from a running system.
const Cuts = SwitchesOff | Reboots | TakesDown

// phrases complete the sentence "It stops work that would ...".
var phrases = []struct {
	act  Acts
	text string
}{
	{Reads, "read"},
	{Starts, "switch the machine on"},
	{SwitchesOff, "switch the machine off"},
	{Reboots, "reboot it"},
	{TakesDown, "take it down during a flow"},
	{MayCrash, "send an NMI or a raw command"},
	{SetsBoot, "set the boot device or virtual media"},
	{Configures, "change BIOS or boot settings"},
	{Erases, "erase or write disks"},
	{Flashes, "write firmware"},
	{FlashesAtOnce, "write firmware without a power-off first"},
	{ResetsBMC, "restart the BMC"},
	{Binds, "attach networks or volumes"},
	{Provisions, "deploy, clean, service or rescue"},
	{Offers, "make the node available"},
	{EndsInstance, "undeploy or rebuild"},
	{Examines, "inspect or adopt"},
	{Resumes, "go on with a flow"},
	{Forgets, "delete the node"},
	{Undeclared, "do what it has not declared"},
}

// Declared returns the acts that work counts as doing.
func (a Acts) Declared() Acts {
	if a == 0 {
		return All
	}
	return a
}

// Has reports whether the set has any of some acts.
func (a Acts) Has(some Acts) bool { return a.Declared()&some != 0 }

// Each returns the single acts of the set.
func (a Acts) Each() (acts []Acts) {
	for _, p := range phrases {
		if a.Has(p.act) {
			acts = append(acts, p.act)
		}
	}
	return acts
}

// String lists the acts as verbs.
func (a Acts) String() string {
	var texts []string
	for _, p := range phrases {
		if a.Has(p.act) {
			texts = append(texts, p.text)
		}
	}
	return strings.Join(texts, "; ")
}

// Harm is what work does to a machine in use.
type Harm uint8

// Kinds of harm, from the least to the worst.
const (
	Harmless  Harm = iota // its system keeps running
	Stops                 // its system is switched off or rebooted
	TearsDown             // its data or its instance is destroyed, or its node is deleted
)

// loses are the acts after which a tenant no longer has what it had.
const loses = Erases | EndsInstance | Forgets

// Harm returns the worst that the acts do to a machine in use. Plans, consent, jobs and the limit on teardowns all count by it.
func (a Acts) Harm() Harm {
	switch {
	case a.Has(loses):
		return TearsDown
	case a.Has(Cuts | Provisions): // a service is counted before its steps are known
		return Stops
	default:
		return Harmless
	}
}
