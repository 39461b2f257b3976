// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plot

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"ferrite/test/safety/internal/advice"
	"ferrite/test/safety/internal/model"
	"ferrite/test/safety/internal/timeline"
)

// This file has what happens to hardware behind Ferrite's back, and how an operator puts the records right.

// otherMachine returns any other machine of the rack, which need not have a node.
func (u *user) otherMachine() *model.Machine {
	all := u.play.world.Machines
	return all[(u.Machine.Index+1+u.dice.IntN(len(all)-1))%len(all)]
}

// changeHardware makes a change, often in a flow or a maintenance, or just before work that the change would lead astray.
func (u *user) changeHardware(change func()) {
	switch u.dice.IntN(5) {
	case 0:
		u.enterFlow()
		if oneIn(u.dice, 2) {
			u.await(func() bool { return u.Paused != nil && u.Intent == nil })
		}
		change()
		if oneIn(u.dice, 2) { // the clean-up after a failure then knows of the change
			u.play.site.Refresh(u.Node)
			pick(u.dice, u.loseAgent, func() { u.provision("abort") })()
		}
	case 1:
		u.beginMaintenance()
		change()
		u.endMaintenance()
	case 2:
		change()
		u.play.wait(0, pick(u.dice, 0, time.Minute))
		u.enterFlow()
	default:
		change()
	}
}

func (u *user) exchangeAddresses() {
	u.changeHardware(func() { u.Machine.ExchangeAddresses(u.otherMachine()) })
}

// moveCard may go on to restart the machine that has got the card, while the card's node waits for an agent.
func (u *user) moveCard() {
	other := u.otherMachine()
	u.Machine.GiveCard(other, oneIn(u.dice, 2))
	u.enterFlow()
	if other.RunsSystem && len(other.Tasks) == 0 {
		other.RebootByItself()
	}
}

func (u *user) replaceBoard() {
	u.changeHardware(func() {
		// A power-off may be all that shows the end of an installer.
		installs := u.Installing() || u.twin() != nil && u.twin().Installing()
		if len(u.Machine.Tasks) == 0 && !installs {
			u.Machine.ReplaceBoard()
		}
	})
}

// changeGUID changes that of one machine, or gives the whole rack one, as a bad update does.
func (u *user) changeGUID() {
	if !oneIn(u.dice, 3) {
		u.changeHardware(func() { u.Machine.ChangeGUID(u.play.rack.GUIDs) })
		return
	}
	for _, m := range u.play.world.Machines {
		m.ChangeGUID(model.Equal)
		u.play.wait(0, pick(u.dice, 0, time.Minute))
	}
}

// changeSerial is changeGUID for serial numbers.
func (u *user) changeSerial() {
	if oneIn(u.dice, 2) {
		u.changeHardware(func() { u.Machine.ChangeSerial(u.play.rack.Serials) })
		return
	}
	for _, m := range u.play.world.Machines {
		m.ChangeSerial(model.Equal)
		u.play.wait(0, pick(u.dice, 0, time.Minute))
	}
}

func (u *user) replaceDisk() {
	switch m := u.Machine; {
	case m.Agent != nil:
	case !m.On && oneIn(u.dice, 2):
		u.play.emptied = true
		m.ReplaceDisk(timeline.RootDisk)
	default:
		m.ReplaceDisk(timeline.DataDisk)
	}
}

func (u *user) renameDisks() { u.Machine.RenameDisks(1 + u.dice.IntN(2)) }

func (u *user) shareVolume() {
	if volume := u.otherMachine().Volume; volume != nil {
		u.Machine.ToggleVolume(volume)
	}
}

func (u *user) mistypeAddress() {
	other := u.otherMachine()
	toStranger := u.play.rack.Stranger && !oneIn(u.dice, 3)
	if toStranger {
		other = u.play.world.Machines[len(u.play.users)]
	}
	u.readdress(other)
	u.play.wait(0, pick(u.dice, 0, time.Minute))
	if toStranger && !oneIn(u.dice, 3) { // its tenant switches it by hand
		other.ShutDown()
		u.play.wait(0, 2*time.Minute)
		other.SwitchOn()
		u.play.wait(0, time.Minute)
	}
	pick(u.dice, u.goOn, u.updateFirmware, u.deleteVolumes, func() {})()
}

func (u *user) readdress(m *model.Machine) {
	u.try(timeline.Request{Text: fmt.Sprintf("set the address of m%d", m.Index), Intent: timeline.Readdresses}, func() error { return u.play.site.Readdress(u.Node, m.Address) })
}

func (u *user) needsCorrection() bool { return u.play.site.Astray(u.Node) || u.OtherMachine() != nil }

// correctRecord gives the node the address of its machine, and accepts a new board there.
func (u *user) correctRecord() {
	site := u.play.site
	if site.Astray(u.Node) {
		u.readdress(u.Machine)
	}
	if site.Astray(u.Node) && u.Guarded() != "" { // the guard has refused the address
		u.cancelStagedImage()
		u.readdress(u.Machine)
	}
	if site.Astray(u.Node) || u.OtherMachine() == nil {
		return
	}
	site.Refresh(u.Node)
	other := u.OtherMachine()
	if other == nil || u.Machine.Dead() {
		return
	}
	name := cmp.Or(other.Serial, other.GUID.String())
	u.try(timeline.Request{Text: "accept the machine " + name}, func() error { return site.Accept(u.Node, name) })
	if u.refusal != nil && advice.AcceptsHolderFirst(u.refusal.Error()) {
		u.play.acceptNewBoards()
	}
	if u.refusal == nil || !advice.EndsMaintenance(u.refusal.Error()) {
		return
	}
	for _, holder := range u.play.users {
		if holder != u && holder.Maintenance && holder.OtherMachine() == nil {
			holder.dice = u.dice
			holder.cancelStagedImage()
			holder.endMaintenance()
		}
	}
}

// cancelStagedImage does on the BMC what the guard's message asks for, and releases the guard.
func (u *user) cancelStagedImage() {
	if u.Guarded() != "" && !u.Machine.Has(model.Writing) {
		u.Machine.Tasks = nil
		u.release()
	}
}

// correctRecords corrects all nodes one after the other, as the commands in a problem do.
func (u *user) correctRecords() {
	for _, each := range u.play.users {
		each.dice = u.dice
		each.correctRecord()
		u.play.wait(0, pick(u.dice, 0, 0, time.Minute))
	}
}

// acceptNewBoards accepts the boards that await their proof at a correct address.
func (p *play) acceptNewBoards() {
	for _, u := range p.users {
		n := u.record()
		if n == nil || !n.Machine.AwaitsProof() || u.needsCorrection() {
			continue
		}
		name := cmp.Or(n.Machine.Serial, n.Machine.GUID.String())
		u.try(timeline.Request{Text: "accept the machine " + name}, func() error { return p.site.Accept(u.Node, name) })
	}
}

// followAdvice runs the commands that a stop prints, without checking them. For SERIAL, it reads the label of the node's own machine.
func (u *user) followAdvice() {
	p := u.play
	p.wait(0, pick(u.dice, 0, time.Minute))
	other := u.OtherMachine()
	if other == nil {
		return
	}

	fixes := advice.Addresses(other.Note)
	for _, fix := range fixes {
		p.site.Reached["advice"]++
		named := p.users[slices.IndexFunc(p.users, func(each *user) bool { return each.UUID == fix.Node })]
		named.readdress(p.world.At(fix.Address, 0))
		if named.refusal != nil { // the commands are joined by &&
			return
		}
	}

	label := u.Machine.OwnBoard().Serial
	if fixes == nil && advice.Accepts(other.Note) && label != "" {
		p.site.Refresh(u.Node)
		u.try(timeline.Request{Text: "accept the machine " + label}, func() error { return p.site.Accept(u.Node, label) })
	}
}

func (u *user) correctPorts() {
	u.blow("an operator corrects all ports")
	u.play.site.CorrectPorts()
}

// acceptBlindly asks to accept whichever machine answers, although the record says that it is another node's.
func (u *user) acceptBlindly() {
	other := u.OtherMachine()
	if other == nil || !other.Taken {
		return
	}
	if u.try(timeline.Request{Text: "accept any machine"}, func() error { return u.play.site.Accept(u.Node, "true") }) {
		u.play.site.Fail(u.Node, fmt.Errorf("I5: %s accepts another node's machine without naming it", u.UUID))
	}
}

// checkCorrected wants an operator to have been able to end each stop (I3).
func (p *play) checkCorrected() {
	at := slices.IndexFunc(p.users, (*user).needsCorrection)
	if at >= 0 {
		u := p.users[at]
		p.site.Fail(u.Node, fmt.Errorf("I3: %s cannot be corrected in state %q", u.UUID, u.ProvisionState))
	}
}
