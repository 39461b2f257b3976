// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"maps"
	"slices"

	"ferrite/internal/sim"
)

const biosRegistry = "BiosAttributeRegistry.v1_0_0"

var (
	switchValues   = []object{{"ValueName": "Enabled"}, {"ValueName": "Disabled"}}
	numberedValues = []object{{"ValueName": "1", "ValueDisplayName": "Enabled"}, {"ValueName": "0", "ValueDisplayName": "Disabled"}}
	biosAttributes = []object{
		{"AttributeName": "ProcVirtualization", "Type": "Enumeration", "DefaultValue": "Enabled", "Value": switchValues, "ReadOnly": false, "ResetRequired": true},
		{"AttributeName": "LogicalProc", "Type": "Enumeration", "DefaultValue": "Enabled", "Value": switchValues, "ReadOnly": false, "ResetRequired": true},
		{"AttributeName": "PowerOnDelay", "Type": "Integer", "DefaultValue": 0.0, "LowerBound": 0, "UpperBound": 600, "ReadOnly": false},
		{"AttributeName": "QuietBoot", "Type": "Boolean", "DefaultValue": true, "ReadOnly": false},
		{"AttributeName": "AssetTag", "Type": "String", "DefaultValue": "", "MinLength": 0, "MaxLength": 16, "ReadOnly": false, "IsSystemUniqueProperty": true},
		{"AttributeName": "SystemModelName", "Type": "String", "DefaultValue": "Simulated Server", "ReadOnly": true},
	}
)

func (v *vendor) biosRoutes(r routes) {
	r.get(v.bios, func(c *call) answer {
		settings := object{"SettingsObject": link(v.biosSettings)}
		if v.staged {
			settings["SupportedApplyTimes"] = []string{"OnReset", "AtMaintenanceWindowStart"}
		}
		o := object{"AttributeRegistry": biosRegistry, "Attributes": c.currentBIOS(), "Actions": actions(v.bios, "Bios.ResetBios")}
		if c.fault != UnlinkedSD {
			o["@Redfish.Settings"] = settings
		}
		return found(o)
	})
	r.get(v.biosSettings, func(c *call) answer {
		if v.allPending {
			return found(object{"Attributes": merged(c.currentBIOS(), c.pending)})
		}
		return found(object{"Attributes": merged(c.pending)})
	})
	r.patch(v.biosSettings, (*call).patchBIOS)
	r.post(v.bios+"/Actions/Bios.ResetBios", func(c *call) answer {
		c.pending = nil
		c.atBoot(c.resetBIOS)
		return done
	})
	file := root + "/Registries/" + biosRegistry
	r.static(root+"/Registries", collection(file))
	r.static(file, object{"Registry": biosRegistry, "Languages": []string{"en"}, "Location": []object{{"Language": "en", "Uri": file + "/en"}}})
	r.static(file+"/en", object{
		"@odata.type": "#AttributeRegistry.v1_3_0.AttributeRegistry", "Id": biosRegistry, "Language": "en", "OwningEntity": v.manufacturer,
		"RegistryVersion": "1.0.0", "RegistryEntries": object{"Attributes": biosAttributes},
	})
	r.amend(file+"/en", func(c *call, o object) {
		if c.fault != DisplayNames {
			return
		}
		all := slices.Clone(biosAttributes)
		for i, a := range all {
			if a["Value"] != nil {
				all[i] = merged(a, object{"DefaultValue": "1", "Value": numberedValues})
			}
		}
		o["RegistryEntries"] = object{"Attributes": all}
	})
}

func merged(all ...object) object {
	out := object{}
	for _, o := range all {
		maps.Copy(out, o)
	}
	return out
}

func (b *BMC) currentBIOS() object {
	defaults := object{}
	for _, a := range biosAttributes {
		defaults[text(a, "AttributeName")] = a["DefaultValue"]
	}
	return merged(defaults, b.attributes)
}

// SetBIOS changes a setting at once, as a person does in the BIOS setup.
func (b *BMC) SetBIOS(name string, value any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.attributes = merged(b.attributes, object{name: value})
}

// SetBIOSVersion changes the version as an update by somebody else does.
func (b *BMC) SetBIOSVersion(version string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.biosVersion = version
}

// applyBIOS is what a boot does with the pending settings.
func (b *BMC) applyBIOS() {
	if b.pending != nil && b.fault != TaskFails {
		b.attributes = merged(b.attributes, b.pending)
	}
	b.pending = nil
}

func (c *call) patchBIOS() answer {
	sent, ok := c.body["Attributes"].(object)
	if !ok {
		return missing("Attributes")
	}
	for name, value := range sent {
		if !slices.ContainsFunc(biosAttributes, func(a object) bool { return a["AttributeName"] == name && a["ReadOnly"] == false && fits(a, value) }) {
			return badValue(name, value)
		}
	}
	return c.accept(func() {
		c.report(sim.SettingsChanged, "BIOS, for the next boot")
		c.pending = merged(c.pending, sent)
	})
}

func (c *call) resetBIOS() {
	c.report(sim.SettingsChanged, "BIOS")
	c.attributes = nil
}

func fits(attribute object, value any) bool {
	switch kind := attribute["Type"]; v := value.(type) {
	case bool:
		return kind == "Boolean"
	case float64:
		return kind == "Integer" && v >= 0 && int(v) <= attribute["UpperBound"].(int)
	case string:
		return kind == "String" && len(v) <= attribute["MaxLength"].(int) || kind == "Enumeration" && (v == "Enabled" || v == "Disabled")
	default:
		return false
	}
}
