// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import "strings"

// This file has the faults in which SimpleUpdate must say what its image is for.

const targetsInfo = updateService + "/TargetsActionInfo"

func (v *vendor) targetRoutes(r routes) {
	r.get(targetsInfo, func(c *call) answer {
		named := object{"Name": "UpdateComponent", "AllowableValues": []string{"BMC", "BIOS", "MB_CPLD"}}
		if c.fault == ListsTargets {
			named = object{"Name": "Targets", "AllowableValues": []string{c.entryPath("BMC"), c.entryPath("BIOS")}}
		}
		return found(object{"Parameters": []object{{"Name": "ImageURI"}, {"Name": "TransferProtocol"}, named}})
	})
	listsValues := func(b *BMC) bool { return b.fault == ListsTargets || b.fault == NamesComponent }
	r.amendIf(updateService, listsValues, func(_ *call, o object) {
		action := o["Actions"].(object)["#UpdateService.SimpleUpdate"].(object)
		o["Actions"] = object{"#UpdateService.SimpleUpdate": object{"target": action["target"], "@Redfish.ActionInfo": targetsInfo}}
	})
}

// entryPath returns the path of the running image of "BIOS" or "BMC" in the firmware inventory.
func (c *call) entryPath(name string) string {
	for _, entry := range c.firmwareEntries() {
		if entry["Name"] == name {
			return text(entry, "@odata.id")
		}
	}
	return ""
}

// checkTargets answers a SimpleUpdate that does not say in the BMC's way what an image is for, and reports whether it has.
func (c *call) checkTargets(image string) (a answer, misdirected bool) {
	var target any
	if targets, _ := c.body["Targets"].([]any); len(targets) > 0 {
		target = targets[0]
	}
	kind, _, _ := strings.Cut(strings.ToUpper(image), "-")
	own := kind == "BMC"
	switch {
	case c.fault == ListsTargets && target == nil, c.fault == NamesComponent && c.body["UpdateComponent"] != kind:
		if !own {
			return c.startTask(false, nil), true // it finds nothing for itself in the image
		}
	case c.fault == ListsTargets:
		return badValue("Targets", target), target != c.entryPath(kind)
	case c.fault == NeedsSystem && target != c.system:
		return missing("Targets"), true
	case own && target != nil: // a system is no target for the BMC's own image
		return badValue("Targets", target), true
	}
	return a, false
}
