// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plot

import (
	"slices"

	"ferrite/test/safety/internal/timeline"
)

// kind is a kind of move. A move that does not fit the moment does nothing, or is refused.
type kind struct {
	name   string
	weight int
	always bool // no story leaves it out
	suits  func(*Rack) bool
	do     func(*user)
}

func anyRack(*Rack) bool  { return true }
func wild(r *Rack) bool   { return r.Shape == Wild }
func family(r *Rack) bool { return r.Shape == Family }

func apart(r *Rack) bool { return r.Shape == Apart }

func repairable(r *Rack) bool { return r.Repairs }

func unattended(r *Rack) bool { return r.Unattended }

func switched(r *Rack) bool {
	return slices.ContainsFunc(r.Nodes, func(s Setup) bool { return s.Switched })
}

func redfish(r *Rack) bool {
	return slices.ContainsFunc(r.Nodes, func(s Setup) bool { return s.Driver == "redfish" })
}

var kinds = []kind{
	{"go on", 24, true, anyRack, (*user).goOn},
	{"any verb", 6, false, anyRack, (*user).anyVerb},
	{"abort", 2, false, anyRack, func(u *user) { u.provision("abort") }},
	{"run steps", 5, false, anyRack, (*user).runSteps},
	{"steps on children", 3, false, family, (*user).runOnChildren},
	{"install", 4, false, anyRack, (*user).install},
	{"update firmware", 6, false, redfish, (*user).updateFirmware},
	{"meddle with an update", 5, false, redfish, (*user).meddleWithUpdate},
	{"meddle with an installer", 2, false, anyRack, (*user).meddleWithInstaller},
	{"meddle with a flow", 4, false, anyRack, (*user).meddleWithFlow},
	{"start in a flow", 3, false, switched, (*user).startInFlow},
	{"delete RAID volumes", 2, false, redfish, (*user).deleteVolumes},
	{"power", 7, false, anyRack, (*user).power},
	{"restart the BMC", 2, false, anyRack, (*user).restartBMC},
	{"NMI", 1, false, anyRack, (*user).crash},
	{"set maintenance", 2, false, anyRack, (*user).beginMaintenance},
	{"unset maintenance", 2, false, anyRack, (*user).endMaintenance},
	{"edit", 3, false, anyRack, (*user).edit},
	{"attach", 4, false, switched, (*user).attach},
	{"detach", 2, false, switched, (*user).detach},
	{"enroll again", 1, false, anyRack, (*user).enrollAgain},
	{"release", 1, false, anyRack, (*user).release},
	{"power button", 2, false, anyRack, (*user).pressButton},

	{"BMC fault", 4, false, anyRack, (*user).failBMC},
	{"agent fault", 2, false, anyRack, func(u *user) { u.arm("agent", &u.Machine.Faults.Agent) }},
	{"Neutron fault", 4, false, switched, func(u *user) { u.arm("Neutron", &u.Machine.Faults.Switch) }},
	{"dead BMC", 1, false, anyRack, (*user).killBMC},
	{"lost agent", 2, false, anyRack, (*user).loseAgent},
	{"takeover", 5, false, anyRack, (*user).takeOver},
	{"restart", 2, false, anyRack, (*user).restart},
	{"back up or go back", 8, false, anyRack, (*user).goBack},
	{"go back soon", 3, false, anyRack, (*user).goBackSoon},
	{"lift doubt", 1, true, anyRack, (*user).liftDoubt},

	{"exchange addresses", 5, false, apart, (*user).exchangeAddresses},
	{"mistype an address", 3, false, apart, (*user).mistypeAddress},
	{"move a card", 5, false, apart, (*user).moveCard},
	{"share a volume", 5, false, apart, (*user).shareVolume},
	{"replace a board", 3, false, repairable, (*user).replaceBoard},
	{"change a GUID", 3, false, repairable, (*user).changeGUID},
	{"change a serial number", 2, false, repairable, (*user).changeSerial},
	{"replace a disk", 3, false, repairable, (*user).replaceDisk},
	{"rename disks", 4, false, repairable, (*user).renameDisks},
	{"correct the records", 4, true, repairable, (*user).correctRecords},
	{"correct the ports", 2, false, apart, (*user).correctPorts},
	{"accept blindly", 2, false, apart, (*user).acceptBlindly},
	{"follow the advice", 5, true, apart, (*user).followAdvice},
	{"ordinary repair", 16, true, unattended, (*user).repairAndWork},

	{"other request", 10, true, wild, (*user).otherRequest},
	{"other edit", 3, true, wild, (*user).otherEdit},
	{"garble", 10, true, wild, (*user).garble},
}

var kindsByName = func() map[string]kind {
	byName := map[string]kind{}
	for _, k := range slices.Concat(kinds, stopKinds) {
		byName[k.name] = k
	}
	return byName
}()

// intents says what a user means by each provision verb.
var intents = map[string]timeline.Intent{
	"provide": timeline.TakesForFree, "inspect": timeline.TakesForFree, "clean": timeline.TakesForFree, "active": timeline.TakesForFree,
	"adopt": timeline.Adopts, "deleted": timeline.GivesUpData | timeline.Undeploys, "rebuild": timeline.GivesUpData | timeline.KeepsData,
	"rescue": timeline.Interrupts, "unrescue": timeline.Interrupts, "service": timeline.Interrupts, "abort": timeline.Interrupts,
	"unhold": timeline.Unholds,
}
