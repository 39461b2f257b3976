// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"maps"
	"net/http"
	"slices"

	"ferrite/internal/sim"
)

const (
	keyTarget   = "BootSourceOverrideTarget"
	keyEnabled  = "BootSourceOverrideEnabled"
	keyMode     = "BootSourceOverrideMode"
	keyHTTPBoot = "HttpBootUri"
	allowable   = "@Redfish.AllowableValues"
)

func (v *vendor) bootRoutes(r routes) {
	if v.bootInSettings {
		r.get(v.bootSettings, func(c *call) answer { return found(object{"Boot": c.override()}) })
		r.patch(v.bootSettings, (*call).patchBoot)
	} else if v.bootSettings != "" {
		r.static(v.bootSettings, object{"Boot": object{"BootOrder": []string{"Boot0002", "Boot0001"}}})
	}
	secure := v.system + "/SecureBoot"
	r.get(secure, licensed(func(c *call) answer {
		return found(object{"SecureBootEnable": c.secureBoot, "Actions": actions(secure, "SecureBoot.ResetKeys")})
	}))
	r.patch(secure, licensed(func(c *call) answer {
		on, ok := c.body["SecureBootEnable"].(bool)
		if !ok || on && c.mode != "UEFI" {
			return badValue("SecureBootEnable", c.body["SecureBootEnable"])
		}
		return c.acceptStaged(func() { c.stage(func() { c.setSecureBoot(on) }) })
	}))
	r.post(secure+"/Actions/SecureBoot.ResetKeys", licensed(func(c *call) answer {
		if kind := text(c.body, "ResetKeysType"); kind != "ResetAllKeysToDefault" && kind != "DeleteAllKeys" {
			return badValue("ResetKeysType", kind)
		}
		return c.accept(func() { c.report(sim.SettingsChanged, "secure boot keys") })
	}))
}

func (c *call) setSecureBoot(on bool) {
	if on != c.secureBoot {
		c.report(sim.SettingsChanged, "secure boot")
	}
	c.secureBoot = on
}

// modeChange is a change of the boot mode that no boot has used yet.
type modeChange struct {
	from string
	by   *call // nil = there is none
}

func (c *call) setMode(mode string) {
	if mode != c.mode {
		c.newMode = modeChange{from: cmp.Or(c.newMode.from, c.mode), by: c}
	}
	c.mode = mode
}

// reportMode is called at a boot. A mode that was put back before it has never reached the machine.
func (b *BMC) reportMode() {
	if b.newMode.by != nil && b.newMode.from != b.mode {
		b.newMode.by.report(sim.SettingsChanged, "boot mode")
	}
	b.newMode = modeChange{}
}

func licensed(h handler) handler {
	return func(c *call) answer {
		if c.fault == Unlicensed {
			return failure(http.StatusForbidden, "SMC.1.0.OemLicenseNotPassed", "A licence is needed.")
		}
		return h(c)
	}
}

// devices maps boot targets to the machine's devices. Where UsbCd exists, Cd is a physical drive that the machine lacks.
func (v *vendor) devices() map[string]string {
	cd := "Cd"
	if slices.Contains(v.targets, "UsbCd") {
		cd = "UsbCd"
	}
	return map[string]string{"None": "", "Pxe": "pxe", "UefiHttp": "pxe", "Hdd": "disk", "BiosSetup": "bios", cd: "cdrom"}
}

// device is what the machine boots for a target; one that it lacks falls through to the disk.
func (v *vendor) device(target string) string {
	if device, ok := v.devices()[target]; ok {
		return device
	}
	return "disk"
}

// override shows the machine's boot flags, which IPMI may have set too.
func (c *call) override() object {
	device, persistent := c.machine.BootDevice()
	target, enabled := cmp.Or(c.target, "None"), "Once"
	for _, other := range slices.Sorted(maps.Keys(c.devices())) {
		if c.device(target) != device && c.device(other) == device && (device != "" || !c.resetsBoot) {
			target = other
		}
	}
	if device == "" {
		enabled = "Disabled"
	} else if persistent {
		enabled = "Continuous"
	}
	return object{keyTarget: target, keyEnabled: enabled, keyMode: c.mode, keyHTTPBoot: c.httpBootURI}
}

func (v *vendor) enabledValues() []string {
	if v.onceOnly {
		return []string{"Once", "Disabled"}
	}
	return []string{"Once", "Continuous", "Disabled"}
}

func (c *call) systemBoot() object {
	if c.bootInSettings {
		return object{keyTarget: "None", keyEnabled: "Disabled", keyMode: nil}
	}
	boot := c.override()
	boot[keyTarget+allowable] = c.targets
	if c.onceOnly {
		boot[keyEnabled+allowable] = c.enabledValues()
	}
	return boot
}

func (c *call) patchBoot() answer {
	if c.settling(InPOST) {
		return failure(http.StatusBadRequest, "iLO.2.24.UnableToModifyDuringSystemPOST", "That is not possible during POST.")
	}
	if c.fault == BootNotNow && c.stats.Mutations%2 == 1 {
		return failure(http.StatusBadRequest, "Base.1.8.InvalidOperationForSystemState", "That is not possible now.")
	}
	sent, _ := c.body["Boot"].(object)
	allowed := map[string][]string{keyTarget: c.targets, keyEnabled: c.enabledValues(), keyMode: {"UEFI", "Legacy"}}
	if c.targets == nil {
		allowed[keyTarget] = slices.Collect(maps.Keys(c.devices()))
	}
	for key, value := range sent {
		if key != keyHTTPBoot && !slices.Contains(allowed[key], text(sent, key)) {
			return badValue(key, value)
		}
	}
	next := c.override()
	for key := range next {
		if c.bootInSettings && sent[key] == nil && key != keyHTTPBoot {
			return missing(key)
		}
	}
	if c.resetsBoot && sent[keyTarget] != nil {
		next[keyEnabled], next[keyMode] = "Once", "UEFI"
	}
	maps.Copy(next, sent)
	if sent[keyMode] != nil {
		return c.acceptStaged(func() { c.setOverride(next, true) })
	}
	return c.accept(func() { c.setOverride(next, c.resetsBoot) })
}

func (c *call) setOverride(next object, withMode bool) {
	before := c.override()
	c.target = text(next, keyTarget)
	c.httpBootURI = next[keyHTTPBoot]
	if c.target != "UefiHttp" {
		delete(next, keyHTTPBoot)
	}
	c.machine.SetHTTPBoot(text(next, keyHTTPBoot))
	device := c.device(c.target)
	if next[keyEnabled] == "Disabled" {
		device = ""
	}
	c.machine.SetBootDevice(device, next[keyEnabled] == "Continuous")
	if !maps.Equal(before, c.override()) { // some BMCs want the present device again with a new mode
		c.report(sim.BootSet, "boot device")
	}
	if withMode {
		c.stage(func() { c.setMode(text(next, keyMode)) })
	}
}
