// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/internal/stake"
	"ferrite/node/rootdevice"
)

const (
	firstName  = `{"name": "s== /dev/sda"}`
	secondName = `{"name": "s== /dev/sdb"}`
)

func TestAReinstallationFindsItsDiskOrAnEmptyOne(t *testing.T) { // D3
	onHosts(t, map[string]func(*testHost, *testDisk, *testDisk){
		"the only disk is replaced by a used one": func(h *testHost, os, _ *testDisk) {
			h.has(os.reports("by_path=bay1")).writes("OS").has(full("SPARE", 960, "by_path=bay1")).writes("SPARE")
		},
		"only a data disk is left that was added in another slot": func(h *testHost, os, _ *testDisk) {
			h.has(os.reports("by_path=bay1")).hints(`{"model": "Disk"}`).writes("OS")
			h.has(full("ADDED", 480, "by_path=bay2")).refusesImage("which is gone")
		},
		"only an added data disk is left, and no slots are listed": func(h *testHost, os, _ *testDisk) {
			h.has(os).writes("OS").has(full("ADDED", 4000)).refusesImage("which is gone")
		},
		"the hints name the replaced disk": func(h *testHost, _, data *testDisk) {
			h.hints(`{"serial": "OS"}`).writes("OS").has(blank("SPARE", 480), data).refusesImage("the root device hints name")
		},
		"a larger spare beside a data disk": func(h *testHost, _, data *testDisk) {
			h.writes("OS").has(data, blank("SPARE", 960)).writes("SPARE").writes("SPARE")
		},
		"a service has erased the spare": func(h *testHost, _, data *testDisk) {
			h.writes("OS").has(blank("SPARE", 480), data).in(node.Servicing).listed(func(d *stake.Disks) { d.Erased() })
			h.in(node.Active).record((*stake.Disks).Exposed).writes("SPARE")
		},
		"a used spare in the same slot": func(h *testHost, os, data *testDisk) {
			h.has(os.inBay(0), data).writes("OS").has(full("SPARE", 600).inBay(0), data).writes("SPARE")
		},
		"a used spare in the same slot, and added raw data": func(h *testHost, os, data *testDisk) {
			h.has(os.inBay(0), data).writes("OS").has(full("SPARE", 480).inBay(0), data, blank("RAW", 3000).inBay(5)).writes("SPARE")
		},
		"a used spare in another slot": func(h *testHost, os, data *testDisk) {
			h.has(os.inBay(0), data).writes("OS").has(full("SPARE", 480).inBay(2), data).refusesImage("rootDeviceHints")
			h.hints(`{"serial": "SPARE"}`).writes("SPARE")
		},
		"a departed tenant has recreated both volumes": func(h *testHost, _, _ *testDisk) {
			h.writes("OS").undeployed().has(full("FIRST", 480), full("SECOND", 800)).writes("FIRST")
		},
		"the only disk of a free machine is a larger, used one now": func(h *testHost, os, _ *testDisk) {
			h.has(os).writes("OS").undeployed().has(full("SPARE", 960)).writes("SPARE")
		},
		"a size hint matches only a used spare": func(h *testHost, _, data *testDisk) {
			h.hints(`{"size": "< 700"}`).writes("OS").has(data, full("SPARE", 600)).writes("SPARE")
		},
		"a card keeps the system through a cleaning, until it is protected": func(h *testHost, _, data *testDisk) {
			h.has(data, system("CARD", 32).reports("tran=usb")).in(node.Active).writes("CARD").fromRelease("0.5.0")
			h.erases("DATA", "CARD").writes("CARD").erases("DATA", "CARD").skips(`{"serial": "CARD"}`).writes("DATA")
		},
		"only the data disk is left, and a spare comes later": func(h *testHost, _, data *testDisk) {
			h.writes("OS").has(data).refusesImage("which is gone").refusesImage("which is gone")
			h.has(data, blank("SPARE", 480)).writes("SPARE")
		},
		"only its twin without a serial number is left": func(h *testHost, _, _ *testDisk) {
			twin := full("TWIN", 480, "serial=").inBay(1)
			h.has(blank("OS", 480, "serial=").inBay(0), twin).writes("OS").writes("OS").has(twin).refusesImage("which is gone")
		},
		"a model hint matches only the replacement": func(h *testHost, os, data *testDisk) {
			os.reports("model=Boot", "by_path=bay1")
			h.hints(`{"model": "Boot"}`).writes("OS").has(full("SPARE", 480, "model=Boot", "by_path=bay1"), data).writes("SPARE")
		},
		"a model hint matches only an added data disk": func(h *testHost, os, data *testDisk) {
			os.reports("model=Boot").inBay(0)
			h.hints(`{"model": "Boot"}`).writes("OS").has(full("ADDED", 480, "model=Boot").inBay(2), data).refusesImage("which is gone")
		},
		"a step recreates the volume": func(h *testHost, _, data *testDisk) {
			h.writes("OS").record((*stake.Disks).Rearranged).has(full("VOLUME", 900), data).writes("VOLUME")
		},
		"a namespace is recreated smaller": func(h *testHost, os, data *testDisk) {
			os.reports("wwn=eui.01")
			h.writes("OS").has(blank("SMALL", 200, "serial=OS", "wwn=eui.02"), data).writes("SMALL")
		},
		"two namespaces get respelled EUIs": func(h *testHost, _, _ *testDisk) {
			a, b := blank("A", 480, "serial=N", "wwn=eui.01"), blank("B", 480, "serial=N", "wwn=eui.02")
			h.has(a, b).writes("A").has(a.reports("wwn=nvme.8-1"), b.reports("wwn=nvme.8-2")).writes("A")
		},
		"it is enlarged": func(h *testHost, _, data *testDisk) {
			h.writes("OS").has(data, system("OS", 2000)).writes("OS")
		},
		"its serial number is respelled, and then lost": func(h *testHost, os, data *testDisk) {
			os.reports("serial=S4EV 01")
			h.writes("OS").has(data, os.reports("serial=Disk_S4EV_01")).writes("OS").has(os.reports("serial="), data).writes("OS")
		},
		"its serial number, its WWN and its kind of device change in turn": func(h *testHost, os, data *testDisk) {
			for _, change := range []string{"wwn=0x51", "serial=OTHER", "wwn=0x52", "tran="} {
				h.has(data, os.reports(change)).writes("OS")
			}
		},
		"a smaller volume is added": func(h *testHost, os, _ *testDisk) {
			h.has(os).writes("OS").record((*stake.Disks).Rearranged).has(full("VOLUME", 200), os).writes("OS")
		},
		"a size hint is loosened": func(h *testHost, _, _ *testDisk) {
			h.hints(`{"size": ">= 500"}`).writes("DATA").hints(`{"size": ">= 100"}`).writes("DATA")
		},
		"a stick is no replacement": func(h *testHost, _, data *testDisk) {
			h.writes("OS").has(blank("STICK", 16, "tran=usb"), data).refusesImage("which is gone")
		},
		"a changed name means the present one": func(h *testHost, _, data *testDisk) {
			h.inspected().hints(firstName).writes("OS").in(node.Available)
			h.has(data, blank("SPARE", 480)).hints(secondName).writes("SPARE")
		},
		"an unchanged name spares the disk that has taken it": func(h *testHost, _, data *testDisk) {
			h.inspected().hints(firstName).writes("OS").in(node.Available).has(data, blank("SPARE", 480)).writes("SPARE")
		},
		"a changed name is in doubt": func(h *testHost, os, data *testDisk) {
			h.inspected().writes("OS").has(data, os).hints(firstName).refusesImage("has passed from another disk")
		},
		"an added data disk is no replacement": func(h *testHost, os, _ *testDisk) {
			second := blank("SECOND", 480)
			h.has(os, second).inspected().hints(firstName).writes("OS").in(node.Available)
			h.has(second, full("ADDED", 4000)).refusesImage("which is gone")
		},
		"an agent that cannot show signatures": func(h *testHost, _, data *testDisk) {
			h.noLogs = true
			h.writes("OS").has(full("ADDED", 4000), data).refusesImage("which is gone")
			h.has(blank("SPARE", 480), data).writes("SPARE")
		},
		"the disk is protected now": func(h *testHost, _, _ *testDisk) {
			h.writes("OS").skips(firstName).refusesImage("the last image was written to /dev/sda")
		},
	})
}

func TestAReinstallationWithoutARecord(t *testing.T) { // D3
	onHosts(t, map[string]func(*testHost, *testDisk, *testDisk){
		"an adopted system lies on the larger disk": func(h *testHost, _, data *testDisk) {
			h.has(data, system("OS", 960)).adopted().refusesImage("root_device").hints(`{"serial": "OS"}`).writes("OS")
		},
		"a new root disk beside data with an old boot partition": func(h *testHost, _, _ *testDisk) {
			h.has(blank("SPARE", 480), system("DATA", 2000)).adopted().needsSerial("SPARE")
		},
		"a larger disk has an old system": func(h *testHost, _, _ *testDisk) {
			h.has(system("OLD", 466), system("OS", 447)).inspected().adopted().needsSerial("OS")
		},
		"an inspected system was copied to a disk that is listed last": func(h *testHost, _, data *testDisk) {
			h.inspected().adopted().hints(`{"size": ">= 200"}`).has(data, system("COPY", 480)).writes("COPY")
		},
		"a new boot volume of a SAN": func(h *testHost, _, data *testDisk) {
			h.has(blank("LUN", 100, "tran=fc"), data).adopted().needsSerial("LUN")
		},
		"the names flip after an undeploy": func(h *testHost, _, data *testDisk) {
			h.has(data, system("OS", 480)).adopted().undeployed().hints(firstName).writes("OS")
		},
		"a new root disk after an undeploy": func(h *testHost, _, _ *testDisk) {
			h.has(blank("SPARE", 480), system("DATA", 2000)).adopted().undeployed().writes("SPARE")
		},
		"two disks boot after an undeploy": func(h *testHost, _, _ *testDisk) {
			h.has(system("OLD", 466), system("OS", 447)).inspected().adopted().undeployed().writes("OS")
		},
		"the larger disk boots after an undeploy": func(h *testHost, _, data *testDisk) {
			h.has(data, system("OS", 960)).adopted().undeployed().needsSerial("OS")
		},
		"a copy is listed last after an undeploy": func(h *testHost, _, data *testDisk) {
			h.inspected().adopted().undeployed().hints(`{"size": ">= 200"}`).has(data, system("COPY", 480)).writes("COPY")
		},
		"no disk boots after an undeploy": func(h *testHost, _, _ *testDisk) {
			h.has(full("OS", 480), blank("RAW", 960)).inspected().adopted().undeployed().writes("OS")
		},
		"the root disk was dead at the inspection": func(h *testHost, os, data *testDisk) {
			h.has(data).inspected().adopted().has(os, data).needsSerial("OS")
		},
		"a small, empty disk is added to an inspected system": func(h *testHost, os, _ *testDisk) {
			h.has(system("SYSTEM", 960)).inspected().adopted().has(os, h.disks[0]).writes("SYSTEM")
		},
		"an adopted system has no boot partition, and its data no header": func(h *testHost, _, _ *testDisk) {
			h.has(full("OS", 480), blank("RAW", 960)).inspected().adopted().needsSerial("OS")
		},
		"an adopted system has died, and its disk is replaced": func(h *testHost, os, data *testDisk) {
			h.has(data).adopted().refusesImage("may have failed").refusesImage("may have failed").has(data, os).writes("OS")
		},
		"an adopted system has died, and the user gives up the data": func(h *testHost, _, data *testDisk) {
			h.has(data).adopted().hints(`{"size": ">= 400"}`).refusesImage("may have failed").hints(`{"serial": "DATA"}`).writes("DATA")
		},
		"an adopted system has died, and its name has passed on": func(h *testHost, _, data *testDisk) {
			h.has(data, full("MORE", 800)).hints(firstName).adopted().refusesImage("may have failed")
		},
		"an adopted system has died on the larger inspected disk": func(h *testHost, _, data *testDisk) {
			h.has(data, system("OS", 960)).inspected().adopted().has(data).refusesImage("may have failed")
		},
		"an adopted system may boot from its only disk": func(h *testHost, os, _ *testDisk) {
			os.shows = rootdevice.MayBoot
			h.has(os).adopted().writes("OS")
		},
		"an adopted system boots from a small card": func(h *testHost, _, _ *testDisk) {
			h.has(full("OS", 480), system("CARD", 2)).adopted().writes("OS")
		},
		"an adopted system has one disk, and its agent no logs": func(h *testHost, _, _ *testDisk) {
			h.noLogs = true
			h.has(full("OS", 480)).adopted().writes("OS")
		},
		"a model hint matches one adopted disk": func(h *testHost, _, data *testDisk) {
			h.has(data, full("OS", 480, "model=Boot")).adopted().hints(`{"model": "Boot"}`).writes("OS")
		},
		"an adopted system is mirrored": func(h *testHost, _, data *testDisk) {
			h.has(system("OS", 480), system("COPY", 480), data).adopted().needsSerial("OS")
		},
		"a smaller data disk has an old boot partition": func(h *testHost, _, _ *testDisk) {
			h.has(system("OS", 480), system("DATA", 240)).adopted().needsSerial("OS")
		},
		"the root disk has died beside a mirror": func(h *testHost, _, _ *testDisk) {
			a, b := full("A", 800), full("B", 800)
			a.shows, b.shows = rootdevice.MayBoot, rootdevice.MayBoot
			h.has(a, b).adopted().refusesImage("may have failed")
		},
		"the root disk has died beside data with an old boot partition": func(h *testHost, _, _ *testDisk) {
			old := system("DATA", 800)
			h.has(system("OS", 480), old).inspected().adopted().has(old).refusesImage("may have failed")
		},
		"a larger root disk has died beside data with an MBR": func(h *testHost, _, data *testDisk) {
			data.shows = rootdevice.MayBoot
			h.has(data, system("OS", 960)).inspected().adopted().has(data).refusesImage("may have failed")
		},
		"a smaller data disk was replaced since the inspection": func(h *testHost, _, data *testDisk) {
			root := system("OS", 960)
			h.has(data, root).inspected().adopted().has(full("NEW", 800), root).needsSerial("OS")
		},
		"raw data lies on a disk like the system's": func(h *testHost, _, _ *testDisk) {
			h.has(blank("RAW", 480), system("OS", 480)).adopted().writes("OS")
		},
		"an inspected root disk is replaced by an empty one": func(h *testHost, _, data *testDisk) {
			h.inspected().adopted().has(data, blank("SPARE", 960)).writes("SPARE")
		},
		"the only inspected disk is replaced by a used one": func(h *testHost, os, _ *testDisk) {
			h.has(os).inspected().adopted().has(full("SPARE", 480)).writes("SPARE")
		},
		"an agent without logs finds a new disk in the slot": func(h *testHost, _, data *testDisk) {
			h.noLogs = true
			h.inspected().adopted().has(full("NEW", 480), data).refusesImage("which is gone")
		},
		"the hints name the array that boots": func(h *testHost, _, _ *testDisk) {
			h.has(system("A", 480), system("B", 480), system("MIRROR", 479).asArray()).adopted().refusesImage("several may boot")
			h.refusesImage(`instead of a member, as in {"name": "/dev/md2"}`)
			h.hints(`{"name": "/dev/md2"}`).writes("MIRROR")
		},
		"the node's own array holds data": func(h *testHost, _, _ *testDisk) {
			h.RaidConfig = softwareArrays("data A B")
			h.has(system("OS", 480), full("A", 240), full("B", 240), full("MIRROR", 239).asArray()).adopted().needsSerial("OS")
		},
		"0.5.0, no inventory, and two disks look empty": func(h *testHost, _, data *testDisk) {
			h.hints(firstName).writes("OS").fromRelease("0.5.0").has(data, blank("RAW", 800), blank("SPARE", 480)).writes("SPARE")
		},
		"an empty volume of a SAN is no spare": func(h *testHost, _, data *testDisk) {
			h.has(data, blank("LUN", 960, "tran=fc")).adopted().refusesImage("which disk has the system")
		},
		"no adopted disk shows a system": func(h *testHost, _, data *testDisk) {
			h.has(data, full("OS", 480)).adopted().refusesImage("which disk has the system").inspected().needsSerial("OS")
		},
		"0.4.0, one disk and an entry that matches none": func(h *testHost, os, _ *testDisk) {
			h.noLogs = true
			h.has(os).writes("OS").fromRelease("0.4.0").skips(`{"model": "IDSDM"}`).writes("OS")
		},
		"0.4.0 and exchanged names": func(h *testHost, os, data *testDisk) {
			h.inspected().hints(firstName).writes("OS").fromRelease("0.4.0").has(data, os).writes("OS")
		},
		"0.4.0 has installed an SD card beside a data disk": func(h *testHost, _, data *testDisk) {
			h.has(data, system("CARD", 16).reports("tran=usb")).in(node.Active).writes("CARD")
			h.noLogs = true
			h.fromRelease("0.4.0").needsSerial("CARD")
		},
		"0.4.0 and a forgotten rescue stick": func(h *testHost, os, _ *testDisk) {
			h.has(os).writes("OS").fromRelease("0.4.0").has(system("STICK", 16).reports("tran=usb"), os).writes("OS")
		},
		"0.4.0 and a replaced disk": func(h *testHost, _, data *testDisk) {
			h.writes("OS").fromRelease("0.4.0").has(data, blank("SPARE", 960)).needsSerial("SPARE")
		},
		"0.5.0 has failed at a replaced disk": func(h *testHost, _, data *testDisk) {
			h.Reinstalls = true
			h.inspected().writes("OS").fromRelease("0.5.0").in(node.DeployFailed).has(data, blank("SPARE", 960)).writes("SPARE")
		},
		"0.5.0, no inventory, and only the data disk is left": func(h *testHost, _, data *testDisk) {
			h.writes("OS").fromRelease("0.5.0").has(data).refusesImage("which is gone").refusesImage("which is gone")
			h.has(data, blank("SPARE", 960)).writes("SPARE")
		},
		"0.5.0 and a loosened hint": func(h *testHost, _, _ *testDisk) {
			h.hints(`{"size": ">= 500"}`).writes("DATA").fromRelease("0.5.0").hints(`{"size": ">= 100"}`).writes("DATA")
		},
	})
}

func TestAFirstImageTakesAnyErasedDisk(t *testing.T) { // D3
	onHosts(t, map[string]func(*testHost, *testDisk, *testDisk){
		"the first disk is pulled": func(h *testHost, _, data *testDisk) {
			h.inspected().erases("OS", "DATA").has(data).writes("DATA")
		},
		"it is pulled under a tenant, and has the name in the hints": func(h *testHost, _, data *testDisk) {
			h.inspected().hints(firstName).writes("OS").has(data).erases("DATA").writes("DATA")
		},
		"it is pulled, and nothing cleans": func(h *testHost, _, data *testDisk) {
			h.inspected().has(data).writes("DATA")
		},
		"it is replaced, and the erased disk is larger": func(h *testHost, _, data *testDisk) {
			h.erases("OS", "DATA").has(blank("SPARE", 480), data).writes("SPARE")
		},
		"it is replaced by a used one": func(h *testHost, _, data *testDisk) {
			h.erases("OS", "DATA").has(full("SPARE", 480), data).writes("SPARE")
		},
		"it is replaced by a used one, and nothing cleans": func(h *testHost, os, _ *testDisk) {
			second := blank("SECOND", 960)
			h.has(os, second).inspected().has(full("SPARE", 480), second).writes("SPARE")
		},
		"it is erased, and an entry matches no disk": func(h *testHost, _, _ *testDisk) {
			h.erases("OS", "DATA").skips(`{"model": "IDSDM"}`).writes("OS")
		},
		"a new machine comes with an old system": func(h *testHost, _, _ *testDisk) {
			h.has(full("OS", 480), system("OLD", 960)).writes("OS")
		},
		"a stick has left": func(h *testHost, os, data *testDisk) {
			h.has(full("STICK", 16, "tran=usb"), os, data).inspected().has(os, data).writes("OS")
		},
		"a virtual floppy has left": func(h *testHost, os, data *testDisk) {
			h.has(full("FLOPPY", 0.001, "tran=usb"), os, data).inspected().hints(firstName).has(os, data).writes("OS")
		},
		"a stick comes with the spare": func(h *testHost, os, _ *testDisk) {
			h.has(os).inspected().erases("OS").has(blank("STICK", 16, "tran=usb"), blank("SPARE", 480)).writes("SPARE")
		},
		"a card is chosen": func(h *testHost, os, _ *testDisk) {
			h.has(os, blank("CARD", 16, "tran=usb")).inspected().hints(secondName).writes("CARD").writes("CARD")
		},
		"an unknown volume is the only disk": func(h *testHost, _, _ *testDisk) {
			h.inspected().erases("OS", "DATA").has(full("LUN", 100, "tran=fc")).refusesImage("not in the inventory")
		},
	})
}

func TestACleaningRemembersTheDisksThatItHasMissed(t *testing.T) { // D5
	onHosts(t, map[string]func(*testHost, *testDisk, *testDisk){
		"it returns": func(h *testHost, os, data *testDisk) {
			h.writes("OS").has(os).erases("OS").misses("DATA").inspected().misses("DATA")
			h.has(os, data).refusesImage("earlier tenant").erases("OS", "DATA").misses().writes("OS")
		},
		"it is replaced, and returns all the same": func(h *testHost, os, data *testDisk) {
			h.writes("OS").has(os, blank("SPARE", 800)).erases("OS", "SPARE").misses()
			h.has(os, data).refusesImage("earlier tenant")
		},
		"a stick does not replace it": func(h *testHost, os, _ *testDisk) {
			h.writes("OS").has(os, blank("STICK", 16, "tran=usb")).erases("OS", "STICK").misses("DATA")
		},
		"it was erased before": func(h *testHost, os, _ *testDisk) {
			h.erases("OS", "DATA").has(os).erases("OS").misses()
		},
		"no disk is found": func(h *testHost, _, _ *testDisk) {
			h.writes("OS").has().refusesErasure("disks are missing").refusesErasure("disks are missing")
			h.record(func(d *stake.Disks) { d.Remove("") }).erases().misses()
		},
		"a RAID step has deleted the volumes": func(h *testHost, _, _ *testDisk) {
			h.writes("OS").record((*stake.Disks).Rearranged).has().erases().misses()
		},
		"one of two paths has failed": func(h *testHost, os, data *testDisk) {
			data.reports("tran=fc", "wwn=0x61")
			h.has(os, data, data).inspected().writes("OS").has(os, data).erases("OS", "DATA").misses()
		},
		"an instance's volume is detached": func(h *testHost, os, _ *testDisk) {
			h.has(os).erases("OS").has(os, full("LUN", 900, "tran=fc")).writes("OS").has(os).erases("OS").misses()
		},
		"an inspected volume is out of reach": func(h *testHost, os, _ *testDisk) {
			h.has(os, full("LUN", 900, "tran=fc")).inspected().writes("OS").has(os).erases("OS").misses("LUN")
		},
	})
}

func TestAProtectionStaysWithItsDisk(t *testing.T) { // D2
	onHosts(t, map[string]func(*testHost, *testDisk, *testDisk){
		"an inspection in another order": func(h *testHost, os, data *testDisk) {
			h.inspected().skips(secondName).has(data, os).inspected().erases("OS").writes("OS")
		},
		"no inspection": func(h *testHost, os, data *testDisk) {
			h.skips(secondName).erases("OS").has(data, os).erases("OS")
		},
		"a spare takes its name": func(h *testHost, _, data *testDisk) {
			h.skips(secondName).writes("OS").has(data, blank("SPARE", 480)).writes("SPARE")
		},
		"a respelled serial number": func(h *testHost, os, data *testDisk) {
			data.reports("wwn=0x51")
			h.inspected().skips(`{"serial": "DATA"}`).has(os, data.reports("serial=X")).erases("OS").inspected().erases("OS")
		},
		"its name is unused": func(h *testHost, _, data *testDisk) {
			h.inspected().skips(secondName).has(data).erases()
		},
		"a new entry may mean a new disk": func(h *testHost, _, data *testDisk) {
			h.inspected().skips(secondName).has(data, full("NEW", 480)).refusesErasure("has meant both")
			h.skips(`{"serial": "DATA"}`).erases("NEW")
		},
		"it is replaced in its place": func(h *testHost, os, _ *testDisk) {
			h.inspected().skips(secondName).erases("OS").has(os, full("NEW", 800)).erases("OS")
		},
		"it has no serial number": func(h *testHost, os, data *testDisk) {
			h.has(os, data.reports("serial=")).inspected().skips(secondName).has(data, os).erases("OS")
		},
		"the entry is removed": func(h *testHost, _, _ *testDisk) {
			h.skips(secondName).erases("OS").skips("").erases("OS", "DATA")
		},
		"it has left, and is replaced later": func(h *testHost, os, _ *testDisk) {
			h.skips(`{"serial": "DATA"}`).writes("OS").has(os).erases("OS")
			h.has(os, full("NEW", 800)).refusesErasure("matches no disk").inspected().refusesErasure("matches no disk")
		},
		"its empty replacement gets no image": func(h *testHost, _, data *testDisk) {
			netbooted := full("OS", 480)
			h.has(netbooted, data).inspected().adopted().skips(`{"serial": "DATA"}`)
			h.has(netbooted, blank("NEW", 800)).refusesImage("matches no disk")
		},
		"only one of two disks without serial numbers is left": func(h *testHost, _, _ *testDisk) {
			twin := full("TWIN", 480, "serial=")
			h.has(blank("OS", 480, "serial="), twin).skips(secondName).writes("OS").has(twin).refusesErasure("skip_block_devices")
		},
		"a size matches nothing": func(h *testHost, _, _ *testDisk) {
			h.skips(`{"size": 801}`).refusesErasure("needs a comparison")
			_, err := h.skips(`{"size": "> 3000"}`).bind("erase_devices")
			require.ErrorContains(h.t, err, "deploy.allow_unmatched_skip_block_devices")
			require.NotContains(h.t, err.Error(), "needs a comparison")
		},
	})
}

func TestNoStepDestroysTheDiskOfANodeInUse(t *testing.T) { // D4
	const taken = "also belongs to node prod"
	lun := func(h *testHost, data *testDisk) *testHost {
		return h.other.has(blank("PROD", 480), data.reports("tran=fc", "wwn=0x61"))
	}
	onHosts(t, map[string]func(*testHost, *testDisk, *testDisk){
		"its disks move into a spare chassis": func(h *testHost, os, data *testDisk) {
			h.other.has(os, data).skips(secondName).writes("OS")
			h.has(blank("OWN", 480)).erases("OWN").has(os, data).refusesImage(taken).has(data).inspected().refusesErasure(taken)
		},
		"a plain data disk moves on": func(h *testHost, os, data *testDisk) {
			h.other.has(blank("PROD", 480), data).writes("PROD")
			h.has(os).inspected().has(os, data).erases("OS", "DATA")
		},
		"a shared enclosure": func(h *testHost, _, data *testDisk) {
			h.other.has(blank("PROD", 480), data.reports("tran=sas")).skips(secondName).writes("PROD")
			h.inspected().refusesErasure(taken)
		},
		"a volume, and no inventories": func(h *testHost, os, data *testDisk) {
			lun(h, data).writes("PROD")
			h.refusesErasure(taken).has(os).erases("OS").misses()
		},
		"a volume in the inventory of 0.5.0": func(h *testHost, _, data *testDisk) {
			lun(h, data).inspected().writes("PROD").fromRelease("0.5.0")
			h.refusesErasure(taken)
		},
		"a volume of a machine that may be in use": func(h *testHost, _, data *testDisk) { // L6
			lun(h, data).inspected().Suspect = true
			h.refusesErasure(taken)
		},
		"a volume of a project": func(h *testHost, _, data *testDisk) { // A6
			lun(h, data).writes("PROD").PlacedOwner = "red"
			h.inspected().refusesErasure(taken).PlacedOwner = "blue"
			h.erases("OS", "DATA")
		},
		"a project has only typed its WWN": func(h *testHost, _, data *testDisk) { // A6
			lun(h, data).in(node.Active).skips(`{"wwn": "0x61"}`).PlacedOwner = "red"
			h.inspected().erases("OS", "DATA")
		},
		"a newer listing releases a volume": func(h *testHost, _, data *testDisk) {
			lun(h, data).inspected().writes("PROD").has(h.other.disks[0]).writes("PROD")
			h.inspected().erases("OS", "DATA")
		},
		"an operator releases it": func(h *testHost, _, data *testDisk) {
			lun(h, data).writes("PROD").record(func(d *stake.Disks) { d.Remove("0x61") })
			h.inspected().erases("OS", "DATA")
		},
		"no inspection has listed a volume": func(h *testHost, _, data *testDisk) {
			data.reports("tran=fc")
			h.refusesErasure("inspect the node").refusesErasure("inspect the node").inspected().erases("OS", "DATA")
		},
		"such a volume is unmapped": func(h *testHost, os, data *testDisk) {
			data.reports("tran=fc")
			h.refusesErasure("inspect the node").has(os).erases("OS").misses()
		},
		"an adopted system boots from such a volume": func(h *testHost, _, _ *testDisk) {
			h.has(system("LUN", 100).reports("tran=fc")).adopted().writes("LUN").undeployed().writes("LUN")
		},
		"unprotected data in a shared enclosure": func(h *testHost, _, data *testDisk) {
			h.other.has(blank("PROD", 480), data.reports("tran=sas", "wwn=0x51")).writes("PROD")
			h.inspected().refusesErasure(taken)
		},
		"unprotected data on NVMe over Fabrics": func(h *testHost, _, data *testDisk) {
			h.other.has(blank("PROD", 480), data.reports("tran=nvme", "wwn=eui.51")).writes("PROD")
			h.refusesErasure(taken)
		},
		"a SAS disk moves on as a spare": func(h *testHost, os, data *testDisk) {
			used := full("USED", 800, "tran=sas", "wwn=0x51")
			h.other.has(blank("PROD", 480), used).writes("PROD")
			h.has(os, data.reports("tran=sas")).writes("OS").has(os, used).erases("OS", "USED")
		},
		"virtual machines have equal serial numbers": func(h *testHost, _, _ *testDisk) {
			h.other.has(blank("OS", 480)).writes("OS")
			h.erases("OS", "DATA").writes("OS")
		},
		"a virtual machine gets a disk with a usual serial number": func(h *testHost, os, _ *testDisk) {
			h.other.has(blank("QM00002", 480)).writes("QM00002")
			h.has(os).erases("OS").has(os, blank("QM00002", 480)).erases("OS", "QM00002")
		},
		"controllers repeat a serial number": func(h *testHost, os, _ *testDisk) {
			h.other.has(blank("OS", 480, "tran=sas")).writes("OS")
			h.has(os.reports("tran=sas")).erases("OS").writes("OS")
		},
		"it runs from a disk in a shared enclosure": func(h *testHost, _, data *testDisk) {
			h.other.has(data.reports("tran=sas", "wwn=0x51")).writes("DATA")
			h.refusesErasure(taken)
		},
		"multipath claims a spare and a new RAID volume": func(h *testHost, os, data *testDisk) {
			h.has(os.reports("tran="), data.reports("tran=")).inspected().has(os, blank("SPARE", 800, "tran=")).erases("OS", "SPARE")
			h.record((*stake.Disks).Rearranged).has(blank("VOLUME", 1200, "tran=")).erases("VOLUME").misses()
		},
	})
}

func TestOnlyAStopThatNoRepairEndsRefusesTheRequest(t *testing.T) { // D3
	problems := func(h *testHost) []Problem {
		p := newPlanner(&node.Env{}, h.Node)
		p.flows = []Flow{{OnDisks: []DiskStep{{Work: node.WritesRootDisk}}}}
		p.planDisks()
		return p.problems
	}
	onHosts(t, map[string]func(*testHost, *testDisk, *testDisk){
		"an unmatched entry, and an unknown root disk": func(h *testHost, _, _ *testDisk) {
			require.Len(h.t, problems(h.inspected().adopted().skips(`{"model": "IDSDM"}`)), 1)
		},
		"the root disk is protected": func(h *testHost, _, _ *testDisk) {
			require.Len(h.t, problems(h.writes("OS").skips(firstName)), 1)
		},
		"an unmatched entry, and a software array": func(h *testHost, _, _ *testDisk) {
			h.RaidConfig = map[string]any{"logical_disks": []any{map[string]any{"controller": "software"}}}
			require.Len(h.t, problems(h.inspected().adopted().skips(`{"model": "IDSDM"}`)), 1)
			h.refusesImage("matches no disk")
		},
		"the root disk was missing": func(h *testHost, _, data *testDisk) {
			require.Empty(h.t, problems(h.skips(secondName).writes("OS").has(data).refusesImage("which is gone")))
			require.True(h.t, ForecastDisks(h.Node, nil).Root().Gone)
		},
	})
}
