// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/stretchr/testify/require"

	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node/gate"
)

var (
	ipmiBMC     = []actBMC{{}}
	dellBMC     = []actBMC{{vendor: "dell"}}
	hpeBMC      = []actBMC{{vendor: "hpe"}}
	redfishBMCs = func() (all []actBMC) {
		for _, vendor := range simredfish.Vendors() {
			all = append(all, actBMC{vendor: vendor})
		}
		return all
	}()
	allBMCs = append([]actBMC{{}}, redfishBMCs...)
)

// andFaulty adds a BMC of a vendor for each fault.
func andFaulty(bmcs []actBMC, vendor string, faults ...simredfish.Fault) (all []actBMC) {
	for _, fault := range faults {
		all = append(all, actBMC{vendor, fault})
	}
	return append(all, bmcs...)
}

const actMirror = `{"logical_disks":[{"raid_level":"1","size_gb":100}]}`

// actCases must run each step and vendor method of each driver, and each kind of effect. A follow-up needs a case that leads to it.
var actCases = []actCase{
	{"power", andFaulty(allBMCs, "hpe", simredfish.SlowPower, simredfish.SlowShutdown), gate.Starts | gate.SwitchesOff | gate.Reboots, func(a *actTrial) {
		a.power("power on", "rebooting", "soft power off", "rebooting", "power off", "power on")
		a.patch("/disable_power_off", "true")
		a.power("rebooting")
	}},
	{"soft reboot", append(hpeBMC, ipmiBMC...), gate.Starts, func(a *actTrial) { a.power("power on", "soft rebooting") }},
	{"management", allBMCs, gate.SetsBoot | gate.ResetsBMC, func(a *actTrial) {
		a.request("PUT", "@/management/boot_device", `{"boot_device":"disk"}`)
		a.request("PUT", "x/@/identify", `{"state":"on"}`)
		a.request("DELETE", "x/@/events", "")
		a.request("POST", "@/vendor_passthru/bmc_reset", `{}`)
	}},
	{"password", allBMCs, 0, func(a *actTrial) { a.request("PUT", "x/@/bmc-password", passwordRequest) }},
	{"NMI", append(hpeBMC, ipmiBMC...), gate.MayCrash, func(a *actTrial) {
		a.power("power on")
		a.request("PUT", "@/management/inject_nmi", `{}`)
	}},
	{"raw command and console", ipmiBMC, gate.ResetsBMC, func(a *actTrial) {
		a.patch("/console_interface", `"ipmitool-socat"`)
		a.request("PUT", "@/states/console", `{"enabled":true}`)
		a.request("PUT", "@/states/console", `{"enabled":false}`)
		a.request("POST", "@/vendor_passthru/send_raw", `{"raw_bytes":"0x06 0x02"}`)
	}},
	{"virtual media and indicators", andFaulty(redfishBMCs, "hpe", simredfish.LateChanges, simredfish.AsyncChanges), gate.SetsBoot, func(a *actTrial) {
		cd := fmt.Sprintf(`{"device_type":"cdrom","image_url":%q}`, a.url)
		a.request("POST", "@/vmedia", cd)
		a.request("DELETE", "@/vmedia", "")
		a.request("POST", "@/vmedia", cd)
		a.request("POST", "@/vendor_passthru/eject_vmedia", `{}`)
		var list struct{ Indicators []struct{ Name string } }
		require.NoError(a.t, json.Unmarshal([]byte(a.request("GET", "@/management/indicators", "")), &list))
		for _, light := range list.Indicators {
			a.request("PUT", "@/management/indicators/"+light.Name, `{"state":"on"}`)
		}
	}},
	{"boot mode and secure boot", redfishBMCs, gate.Configures, func(a *actTrial) {
		a.request("PUT", "@/states/boot_mode", `{"target":"bios"}`)
		a.power("power on")
		a.request("PUT", "@/management/boot_device", `{"boot_device":"disk"}`) // some BMCs then fall back to UEFI
		a.power("rebooting")
		a.request("PUT", "@/states/boot_mode", `{"target":"uefi"}`)
		a.power("rebooting")
		a.request("PUT", "@/states/secure_boot", `{"target":true}`)
		a.power("rebooting")
	}},
	{"subscriptions", hpeBMC, 0, func(a *actTrial) {
		id := field(a.request("POST", "@/vendor_passthru/create_subscription", fmt.Sprintf(`{"Destination":%q}`, a.url)), "Id")
		a.request("GET", "@/vendor_passthru/get_all_subscriptions", `{}`)
		a.request("GET", "@/vendor_passthru/get_subscription", fmt.Sprintf(`{"id":%q}`, id))
		a.request("DELETE", "@/vendor_passthru/delete_subscription", fmt.Sprintf(`{"id":%q}`, id))
	}},

	{"inspection", hpeBMC, gate.Starts, func(a *actTrial) {
		a.request("DELETE", "ports/"+a.port, "") // the BMC is then asked for the cards
		a.patch("/inspect_interface", `"agent"`)
		a.provision("inspect", "")
		a.patch("/inspect_interface", `"redfish"`)
		a.provision("inspect", "")
	}},
	{"BIOS", redfishBMCs, gate.Configures, func(a *actTrial) {
		a.cleanOnBMC(`bios.apply_configuration,"args":{"settings":[{"name":"AssetTag","value":"t7"}]}`, "bios.factory_reset", "bios.cache_bios_settings")
	}},
	{"keys and clock", hpeBMC, gate.Configures, func(a *actTrial) {
		a.cleanOnBMC("management.clear_secure_boot_keys", "management.reset_secure_boot_keys_to_default", "management.set_bmc_clock", "management.verify_bmc_clock")
	}},
	{"iDRAC", dellBMC, gate.ResetsBMC, func(a *actTrial) {
		a.cleanOnBMC("management.clear_job_queue", "management.reset_idrac", "management.known_good_state")
	}},
	{"RAID", andFaulty(andFaulty(dellBMC, "dell", simredfish.SecondHand), "hpe", "", simredfish.RAIDAtReset, simredfish.DarkStorage), gate.Erases, func(a *actTrial) {
		a.request("PUT", "@/states/raid", actMirror)
		a.clean("raid.delete_configuration", "raid.create_configuration", "raid.delete_configuration",
			`raid.apply_configuration,"args":{"raid_config":`+actMirror+`}`)
	}},

	{"BIOS update", andFaulty(redfishBMCs, "hpe",
		simredfish.WritesInBoot, simredfish.SlowBoot, simredfish.AsksReboot, simredfish.NoTask, simredfish.TaskToJob,
	), gate.Flashes, func(a *actTrial) {
		a.cleanOnBMC(a.update("bios", `,"version":"2.1"`))
	}},
	{"BMC update", andFaulty(redfishBMCs, "hpe", simredfish.AsksRestart, simredfish.NoTask), gate.Flashes | gate.ResetsBMC, func(a *actTrial) {
		a.cleanOnBMC(a.update("bmc", ""))
	}},
	{"one image for two components", append(dellBMC, hpeBMC...), gate.Flashes, func(a *actTrial) {
		a.cleanOnBMC(fmt.Sprintf(`firmware.update,"args":{"settings":[
			{"component":"bios","url":%q,"version":"2.1"},{"component":"nic:NIC.1","url":%[1]q,"version":"2.1"}]}`, a.imageURL("all")))
	}},
	{"uploaded update", redfishBMCs, gate.Flashes, func(a *actTrial) {
		a.cleanOnBMC(a.update("bios", a.upload()))
	}},
	{"update for which the BMC reboots the machine", dellBMC, gate.Flashes | gate.Reboots, func(a *actTrial) {
		a.power("power on")
		a.provision("adopt", "")
		now := a.upload() + `,"parameters":{"@Redfish.OperationApplyTime":"Immediate"}`
		a.provision("service", stepsOf("service", a.update("bios", now)))
	}},
	{"update after a shutdown", andFaulty(nil, "hpe", simredfish.NeedsOff), gate.Flashes | gate.SwitchesOff, func(a *actTrial) {
		a.power("power on")
		a.cleanOnBMC(a.update("bios", `,"shut_down_first":true`))
	}},
	{"update for a busy BMC", andFaulty(nil, "dell", simredfish.SlowToReady), gate.Flashes, func(a *actTrial) {
		a.cleanOnBMC(fmt.Sprintf(`management.update_firmware,"args":{"firmware_images":[{"url":%q}]}`, a.imageURL("bmc")))
		a.cleanOnBMC(a.update("bios", a.upload()))
	}},
	{"update without components for a busy BMC", andFaulty(nil, "dell", simredfish.SlowToReady), gate.Flashes, func(a *actTrial) {
		a.cleanOnBMC(fmt.Sprintf(`management.update_firmware,"args":{"firmware_images":[{"url":%q},{"url":%q%s}]}`, a.imageURL("bmc"), a.imageURL("bios"), a.upload()))
	}},
	{"update without components", andFaulty(dellBMC, "hpe", simredfish.AsksRestart), gate.Flashes | gate.ResetsBMC, func(a *actTrial) {
		a.cleanOnBMC(fmt.Sprintf(`management.update_firmware,"args":{"firmware_images":[{"url":%q,"checksum":%q},{"url":%q}]}`,
			a.imageURL("bios"), a.sum, a.imageURL("bmc")))
	}},

	{"steps of the agent", ipmiBMC, gate.Erases | gate.Configures, func(a *actTrial) {
		a.patch("/raid_interface", `"agent"`)
		a.request("PUT", "@/states/raid", `{"logical_disks":[{"raid_level":"1","size_gb":"MAX","controller":"software"}]}`)
		a.clean("deploy.erase_devices", "deploy.erase_devices_metadata", "deploy.erase_devices_express", "deploy.erase_pstore", "deploy.clean_uefi_nvram",
			"deploy.burnin_cpu", "deploy.burnin_memory", "deploy.burnin_disk", "raid.create_configuration", "raid.delete_configuration")
	}},
	{"life of an instance", append(dellBMC, ipmiBMC...), gate.Erases | gate.SetsBoot, func(a *actTrial) {
		a.patch("/rescue_interface", `"agent"`)
		a.deploy("")
		a.provision("service", stepsOf("service", `deploy.inject_files,"args":{"files":[{"path":"/etc/motd","content":"aGk="}]}`))
		a.provision("rescue", `,"rescue_password":"secret"`)
		a.provision("unrescue", "")
		a.provision("deleted", "")
	}},
	{"partition image", ipmiBMC, gate.Erases, func(a *actTrial) {
		a.deploy(fmt.Sprintf(`,"image_type":"partition","root_gb":2,"kernel":%q,"ramdisk":%[1]q`, a.url))
	}},
	{"container", ipmiBMC, gate.Erases, func(a *actTrial) {
		a.patch("/deploy_interface", `"bootc"`)
		a.provision("provide", "")
		a.patch("/instance_info", `{"image_source":"oci://registry.example/os:9"}`)
		a.provision("active", "")
	}},
	{"instance with secure boot", append(dellBMC, hpeBMC...), gate.Configures, func(a *actTrial) {
		a.deploy(`,"capabilities":{"secure_boot":"true"}`)
		a.provision("deleted", "")
	}},
	{"instance in another boot mode", redfishBMCs, gate.Configures, func(a *actTrial) {
		a.deploy(`,"capabilities":{"boot_mode":"bios"}`)
	}},
	{"boot from a CD", append(dellBMC, hpeBMC...), gate.SetsBoot, func(a *actTrial) { a.bootISO("redfish-virtual-media") }},
	{"boot by HTTP", hpeBMC, gate.SetsBoot, func(a *actTrial) { a.bootISO("redfish-https") }},
}

// imageURL names the image of version 2.1 of a component. The server has the same file under every name.
func (a *actTrial) imageURL(component string) string {
	return strings.Replace(a.url, "disk.raw", component+"-2.1.bin", 1)
}

// update is a step that updates a component; more is further members of its entry, after a comma.
func (a *actTrial) update(component, more string) string {
	return fmt.Sprintf(`firmware.update,"args":{"settings":[{"component":%q,"url":%q%s}]}`, component, a.imageURL(component), more)
}

func (a *actTrial) upload() string { return fmt.Sprintf(`,"source":"upload","checksum":%q`, a.sum) }

// bootISO deploys an instance that runs from an ISO image.
func (a *actTrial) bootISO(bootInterface string) {
	a.patch("/boot_interface", fmt.Sprintf("%q", bootInterface))
	a.patch("/deploy_interface", `"ramdisk"`)
	a.provision("provide", "")
	a.patch("/instance_info", fmt.Sprintf(`{"boot_iso":%q}`, a.url))
	a.provision("active", "")
	a.provision("deleted", "")
}
