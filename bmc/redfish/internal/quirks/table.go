// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package quirks

// Quirk is a deviation from the standard.
type Quirk string

// Quirks of the boot override.
const (
	BootFull    Quirk = "bootfull"    // a boot change needs target, enabled and mode together
	BootEnabled Quirk = "bootenabled" // enabled is needed even if unchanged, and a boot change resets the mode
	UsbCD       Quirk = "usbcd"       // the virtual CD boots as UsbCd
	OnceOnly    Quirk = "onceonly"    // a continuous override does not work
)

// Quirks of systems and their boot targets.
const (
	OnlyHost      Quirk = "onlyhost"      // whatever else the BMC lists among its systems is no machine
	ModeIsSetting Quirk = "modeissetting" // the override's mode is the BIOS's own setting, also while the override is disabled
	PxeAsBootNext Quirk = "pxeasbootnext" // the target Pxe reads back as UefiBootNext
	UnlistedHTTP  Quirk = "unlistedhttp"  // the target UefiHttp works, although it is not listed
	PhysicalCD    Quirk = "physicalcd"    // the target Cd means a physical drive; Dell's attributes select the virtual one
)

// Optional are the quirks that a node's redfish_quirks may add.
var Optional = []string{string(BootFull), string(BootEnabled), string(UsbCD), string(OnceOnly)}

// Quirks of virtual media.
const (
	NoPlainMedia Quirk = "noplainmedia" // an http URL may be refused, with words that blame the image
	UploadSlots  Quirk = "uploadslots"  // the slots named RDOC are for images that are stored on the BMC
)

// row gives a quirk to the BMCs that meet all its conditions.
type row struct {
	quirk       Quirk
	vendors     string   // any of these words is in a name of the vendor; "" = all
	software    Software // "" = all
	exceptModel string   // of the system
	model       string   // likewise; "" = all
	exceptMajor string   // any of these numbers begins the version of the manager's firmware
	source      string
}

var table = []row{
	{quirk: NoPlainMedia, software: OpenBMC, source: "bmcweb, virtual_media.hpp"},
	{quirk: UploadSlots, vendors: "lenovo", source: "bmclib, lenovo/virtual_media.go; pyghmi, lenovo/xcc.py"},

	{quirk: BootFull, vendors: "ami megatrends asrockrack redfish_compatible", source: "Ironic, redfish/management.py"},
	{quirk: BootEnabled, vendors: "supermicro", source: "Ironic, redfish/management.py"},
	{quirk: UsbCD, vendors: "supermicro", exceptModel: "ars-111gl-nhr", source: "sushy, system/system.py"},

	{quirk: OnlyHost, vendors: "nvidia", model: "DGXH100", source: "libredfish, the recorded tree nvidia_viking"},
	{quirk: ModeIsSetting, vendors: "dell hpe hp lenovo", source: "libredfish, whose recorded trees show the same mode in both places"},
	{quirk: ModeIsSetting, vendors: "sushy", source: "sushy-tools, emulator/main.py"},
	{quirk: PxeAsBootNext, vendors: "supermicro", source: "libredfish, supermicro.rs"},
	{quirk: UnlistedHTTP, vendors: "nvidia", software: OpenBMC, source: "libredfish, nvidia_gh200.rs"},
	{quirk: PhysicalCD, vendors: "dell", exceptMajor: "6 7", source: "pyghmi, oem/dell/idrac.py; Ironic, redfish/boot.py"},
}
