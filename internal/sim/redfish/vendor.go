// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import "time"

const root = "/redfish/v1"

// vendor is the personality of a BMC.
type vendor struct {
	name, rootVendor, manufacturer string
	system, manager, chassis       string // paths
	bios, biosSettings             string // likewise
	log                            string // path of the log service with the machine's events
	media                          string // path of the collection
	bootSettings                   string // path of the system's settings object, "" = none
	model, firmware                string // of the BMC
	etag                           string // format of ETags, "" = none
	sessionTimeout                 time.Duration
	resets, targets                []string // allowed values; no targets = they are not published
	slots                          []slot

	actionInfo     bool // the allowed reset types are only behind ActionInfo
	strictPower    bool // a reset to the present state is an error
	bootInSettings bool // the override is written to the settings object, all three keys at once
	onceOnly       bool // there is no continuous override
	resetsBoot     bool // keys that a boot PATCH leaves out return to their defaults
	ifMatch        bool // PATCH needs If-Match
	emptyBody      bool // an action without parameters needs {}
	patchMedia     bool // media are inserted by PATCH
	plainMedia     bool // Inserted and WriteProtected are refused; EjectMedia exists only with a medium
	mediaProtocol  bool // InsertMedia needs TransferProtocolType
	managerMedia   bool // the system has no link to the media
	baseboard      bool // there is a second system that cannot be reset
	staged         bool // boot mode, secure boot and RAID change at the next boot
	allPending     bool // the pending BIOS settings list all attributes
	locationLED    bool // LocationIndicatorActive replaces IndicatorLED
	noEventTypes   bool // subscriptions have no EventTypes
	jobService     bool // Dell's job queue
	expands        bool // $expand works, for one level
}

type slot struct {
	id    string
	types []string
}

var (
	optical   = []string{"CD", "DVD"}
	removable = []string{"Floppy", "USBStick"}
	anyMedium = []string{"CD", "DVD", "Floppy", "USBStick"}
)

var vendors = []*vendor{
	{
		name: "dell", rootVendor: "Dell", manufacturer: "Dell Inc.", model: "15G Monolithic", firmware: "6.10.00.00",
		system: root + "/Systems/System.Embedded.1", manager: root + "/Managers/iDRAC.Embedded.1", chassis: root + "/Chassis/System.Embedded.1",
		bios: root + "/Systems/System.Embedded.1/Bios", biosSettings: root + "/Systems/System.Embedded.1/Bios/Settings",
		media: root + "/Systems/System.Embedded.1/VirtualMedia", slots: []slot{{"1", []string{"CD", "DVD", "USBStick"}}, {"2", []string{"CD", "DVD", "USBStick"}}},
		resets:         []string{"On", "ForceOff", "ForceRestart", "GracefulRestart", "GracefulShutdown", "PushPowerButton", "Nmi", "PowerCycle"},
		targets:        []string{"None", "Pxe", "Cd", "Hdd", "BiosSetup", "UefiTarget", "SDCard", "UefiHttp"},
		sessionTimeout: 30 * time.Minute, strictPower: true, staged: true, jobService: true, expands: true,
		log: root + "/Managers/iDRAC.Embedded.1/LogServices/Sel",
	},
	{
		name: "hpe", rootVendor: "HPE", manufacturer: "HPE", model: "iLO 5", firmware: "iLO 5 v2.99", etag: `W/"%08X"`,
		system: root + "/Systems/1", manager: root + "/Managers/1", chassis: root + "/Chassis/1",
		bios: root + "/systems/1/bios", biosSettings: root + "/systems/1/bios/settings/",
		media: root + "/Managers/1/VirtualMedia", slots: []slot{{"1", removable}, {"2", optical}},
		resets:         []string{"On", "ForceOff", "GracefulShutdown", "ForceRestart", "Nmi", "PushPowerButton", "GracefulRestart"},
		targets:        []string{"None", "Cd", "Hdd", "Usb", "BiosSetup", "Pxe", "UefiShell", "UefiHttp", "UefiTarget"},
		sessionTimeout: 30 * time.Minute, strictPower: true, emptyBody: true, managerMedia: true, allPending: true, expands: true,
		log: root + "/Systems/1/LogServices/IML",
	},
	{
		name: "lenovo", rootVendor: "Lenovo", manufacturer: "Lenovo", model: "XClarity Controller", firmware: "8.40", etag: `"%08x"`,
		system: root + "/Systems/1", manager: root + "/Managers/1", chassis: root + "/Chassis/1", bootSettings: root + "/Systems/1/Pending",
		bios: root + "/Systems/1/Bios", biosSettings: root + "/Systems/1/Bios/Pending",
		media: root + "/Systems/1/VirtualMedia", slots: []slot{{"EXT1", anyMedium}, {"EXT2", anyMedium}},
		resets:         []string{"On", "Nmi", "GracefulShutdown", "GracefulRestart", "ForceOn", "ForceOff", "ForceRestart"},
		targets:        []string{"None", "Pxe", "Cd", "Usb", "Hdd", "BiosSetup", "Diags", "UefiTarget"},
		sessionTimeout: 5 * time.Minute, onceOnly: true, patchMedia: true, noEventTypes: true, expands: true,
		log: root + "/Systems/1/LogServices/PlatformLog",
	},
	{
		name: "supermicro", manufacturer: "Supermicro", model: "ASPEED", firmware: "01.01.06", etag: `"%08x"`,
		system: root + "/Systems/1", manager: root + "/Managers/1", chassis: root + "/Chassis/1",
		bios: root + "/Systems/1/Bios", biosSettings: root + "/Systems/1/Bios/SD",
		media: root + "/Managers/1/VirtualMedia", slots: []slot{{"CD1", optical}},
		resets:         []string{"On", "ForceOff", "GracefulShutdown", "GracefulRestart", "ForceRestart", "Nmi", "ForceOn", "PowerCycle"},
		targets:        []string{"None", "Pxe", "Floppy", "Cd", "Usb", "Hdd", "BiosSetup", "UsbCd", "UefiBootNext", "UefiHttp"},
		sessionTimeout: 5 * time.Minute, actionInfo: true, resetsBoot: true, plainMedia: true,
		log: root + "/Systems/1/LogServices/Log1",
	},
	{
		name: "ami", rootVendor: "AMI", manufacturer: "Example", model: "MegaRAC", firmware: "13.06.10", etag: `"%d"`,
		system: root + "/Systems/Host", manager: root + "/Managers/BMC", chassis: root + "/Chassis/Self", bootSettings: root + "/Systems/Host/SD",
		bios: root + "/Systems/Host/Bios", biosSettings: root + "/Systems/Host/Bios/SD",
		media: root + "/Managers/BMC/VirtualMedia", slots: []slot{{"CD1", []string{"CD"}}},
		resets:         []string{"ForceOff", "ForceRestart", "GracefulShutdown", "On"},
		sessionTimeout: 30 * time.Second, actionInfo: true, bootInSettings: true, ifMatch: true, mediaProtocol: true, managerMedia: true,
		baseboard: true, locationLED: true, noEventTypes: true,
		log: root + "/Managers/BMC/LogServices/SEL",
	},
}

// Vendors lists the personalities in the order in which BMCs get them.
func Vendors() (names []string) {
	for _, v := range vendors {
		names = append(names, v.name)
	}
	return names
}
