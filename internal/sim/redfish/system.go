// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"ferrite/internal/sim"
)

func (v *vendor) systemRoutes(r routes) {
	all := []string{v.system}
	if v.baseboard {
		all = append(all, baseboard)
		r.static(all[1], object{"Manufacturer": v.manufacturer, "Boot": object{"BootOrderPropertySelection": "BootOrder"}, "Status": status("OK")})
	}
	r.get(root+"/Systems", func(c *call) answer { return found(collection(slices.Concat(all, c.otherSystems())...)) })
	r.get(v.system, (*call).getSystem)
	r.patch(v.system, func(c *call) answer {
		if c.body["Boot"] != nil && !v.bootInSettings {
			return c.patchBoot()
		}
		if c.body["Boot"] != nil {
			return failure(http.StatusBadRequest, "Ami.1.0.OperationSupportedInFutureStateURI", "Send this to URI("+v.bootSettings+")")
		}
		return c.patchLED()
	})
	r.post(v.system+"/Actions/ComputerSystem.Reset", (*call).reset)
	r.static(v.system+"/ResetActionInfo", object{"Parameters": []object{{"Name": "ResetType", "Required": true, "DataType": "String", "AllowableValues": v.resets}}})
}

func (c *call) uuid(part int) string {
	if guid := c.machine.Board().GUID; guid != nil && part == 1 {
		return guid.String()
	}
	return partUUID(part, c.index)
}

func partUUID(part, i int) string { return fmt.Sprintf("%08x-0000-4000-8000-%012x", part, i+1) }

// FirstIdentity returns what the system of machine i shows, unless its Hardware or its board says otherwise.
func FirstIdentity(i int) (uuid, serial string) { return partUUID(1, i), fmt.Sprintf("SN%06d", i) }

func (c *call) health() string {
	switch {
	case c.fanStands(), c.has(sim.LostSupply):
		return "Critical"
	case c.has(sim.HotInlet), c.has(sim.OpenChassis):
		return "Warning"
	}
	return "OK"
}

func (c *call) has(d sim.Defect) bool {
	_, broken := c.machine.Broken(d, "")
	return broken
}

func (c *call) fanStands() bool { return c.fault == FanFailed || c.has(sim.StoppedFan) }

// withDefect gives a part its name, and the properties that it has while it is broken.
func (c *call) withDefect(part object, d sim.Defect, broken object) object {
	name, is := c.machine.Broken(d, text(part, "Name"))
	if part["Name"] = name; is {
		maps.Copy(part, broken)
	}
	return part
}

func (c *call) getSystem() answer {
	reset := object{"target": c.system + "/Actions/ComputerSystem.Reset"}
	if c.actionInfo {
		reset["@Redfish.ActionInfo"] = c.system + "/ResetActionInfo"
	} else {
		reset["ResetType@Redfish.AllowableValues"] = c.resetTypes()
	}
	h := c.hardware()
	_, plainSerial := FirstIdentity(c.index)
	o := object{
		"@odata.type": "#ComputerSystem.v1_13_0.ComputerSystem", "Name": "System", "SystemType": "Physical", "UUID": c.uuid(1),
		"Manufacturer": cmp.Or(h.Vendor, c.manufacturer), "Model": cmp.Or(h.Model, "Simulated Server"),
		"SerialNumber": cmp.Or(h.Serial, plainSerial), "SKU": cmp.Or(h.Serial, fmt.Sprintf("TAG%04d", c.index)),
		"PowerState": c.powerState(), "Status": status(c.health()), "BiosVersion": c.biosVersion, "Bios": link(c.bios),
		"MemorySummary": object{"TotalSystemMemoryGiB": cmp.Or(h.MemoryMB>>10, 64)}, "ProcessorSummary": object{"Count": 2},
		"Links": object{"ManagedBy": links(c.manager), "Chassis": links(c.chassis)},
	}
	if h.CPUs > 0 { // older BMCs count only sockets
		o["ProcessorSummary"] = object{"Count": 2, "LogicalProcessorCount": h.CPUs, "Model": h.CPUModel}
	}
	for _, name := range []string{"SecureBoot", "Processors", "EthernetInterfaces", "Storage"} {
		o[name] = link(c.system + "/" + name)
	}
	if c.fault == SystemUpdating {
		o["Status"] = object{"State": "Updating", "Health": c.health()}
	}
	if c.fault == NullPower {
		o["PowerState"] = nil
	}
	if !c.settling(NoBoot) {
		o["Boot"], o["Actions"] = c.systemBoot(), object{"#ComputerSystem.Reset": reset}
	}
	if c.bootSettings != "" {
		o["@Redfish.Settings"] = object{"SettingsObject": link(c.bootSettings)}
	}
	if !c.managerMedia {
		o["VirtualMedia"] = link(c.media)
	}
	if c.name != "hpe" { // an iLO lists them only in the chassis
		o["PCIeDevices"] = links(c.pciDevices()...)
	}
	if strings.HasPrefix(c.log, c.system) {
		o["LogServices"] = link(path.Dir(c.log))
	}
	c.addDetail(o)
	c.addBootProgress(o)
	return found(c.withLED(o))
}

var chassisCommands = map[string]string{
	"On": "power on", "ForceOn": "power on", "ForceOff": "power off", "GracefulShutdown": "soft off", "ForceRestart": "reset",
	"GracefulRestart": "reset", "PowerCycle": "power cycle", "Nmi": "nmi", "PushPowerButton": "power on",
}

func (c *call) reset() answer {
	kind, on := text(c.body, "ResetType"), c.machine.Power()
	command := chassisCommands[kind]
	if kind == "PushPowerButton" && on {
		command = "soft off"
	}
	if a, handled := c.switchAroundWrite(command); handled {
		return a
	}
	from, _ := netip.ParseAddrPort(c.r.RemoteAddr) // only for the log
	switch {
	case c.fault == RefusesRestart && kind == "GracefulRestart":
		return failure(http.StatusBadRequest, "Base.1.19.PropertyValueIncorrect", "The value is incorrect.", "Reset")
	case !slices.Contains(c.resetTypes(), kind):
		return badValue("ResetType", kind)
	case command == "power on" && !on && c.settling(LateOn):
		return failure(http.StatusConflict, "Base.1.12.ActionParameterValueConflict", "The value On conflicts with the present state.", "ResetType", "On")
	case c.fault == AsyncFails && (command == "reset" || command == "nmi"):
		return c.accept(nil)
	case c.fault == ShowsRestart && kind == "GracefulRestart" && on:
		c.restartVisibly(from)
	case c.fault == PassesOff && kind == "GracefulRestart" && on:
		c.restartThroughOff(from)
	case c.switchPaused(command), c.switchSlowly(command, from):
	case c.strictPower && on == (command == "power on"), !c.machine.Control(command, from):
		if c.emptyBody {
			return failure(http.StatusBadRequest, "iLO.2.24.InvalidOperationForSystemState", "That is not possible in this power state.")
		}
		return failure(http.StatusConflict, "Base.1.8.ResourceInUse", "That is not possible in this power state.")
	}
	c.switched = time.Now()
	c.catchUp()
	return done
}

func (c *call) withLED(o object) object {
	switch lit := c.machine.Light(); {
	case c.locationLED:
		o["LocationIndicatorActive"] = lit
	case !lit && c.fault == RestingLight:
		o["IndicatorLED"] = "Lit"
	case !lit:
		o["IndicatorLED"] = "Off"
	case c.blinking:
		o["IndicatorLED"] = "Blinking"
	default:
		o["IndicatorLED"] = "Lit"
	}
	return o
}

func (c *call) patchLED() answer {
	lit, ok := c.body["LocationIndicatorActive"].(bool)
	led := text(c.body, "IndicatorLED")
	if !c.locationLED {
		lit, ok = led != "Off", slices.Contains([]string{"Lit", "Blinking", "Off"}, led)
	}
	if c.fault == RestingLight && !c.locationLED {
		lit, ok = led == "Blinking", led == "Blinking" || led == "Lit"
	}
	if !ok || len(c.body) != 1 {
		return failure(http.StatusBadRequest, "Base.1.8.PropertyNotWritable", "A property is read-only or has a wrong value.")
	}
	return c.accept(func() {
		c.blinking = led == "Blinking"
		c.machine.SetLight(lit)
	})
}
