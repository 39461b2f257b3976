// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"slices"
	"strings"

	"ferrite/bmc/redfish/internal/quirks"
)

// allowed returns the values of a property that the system or its settings object lists; none means that all are allowed.
// A BlueField has Hdd only in one list, and UefiHttp only in the other.
func (o *override) allowed(key string) []string {
	values := o.system.Object("Boot").Allowed(key)
	if len(values) == 0 {
		return nil
	}
	for _, value := range o.settings.Object("Boot").Allowed(key) {
		if !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	return values
}

// targetFor returns the BMC's name for a boot device.
func (o *override) targetFor(device string) (string, error) {
	usual := bootTargets[device]
	allowed := o.allowed(keyTarget)
	names := quirks.Names(usual, allowed)
	switch {
	case usual == "Cd" && o.has(quirks.UsbCD) && slices.Contains(allowed, "UsbCd"):
		return "UsbCd", nil
	case len(names) > 0:
		return names[0], nil
	case usual == "UefiHttp" && o.has(quirks.UnlistedHTTP):
		return usual, nil
	default:
		return "", o.notAllowed(keyTarget, usual, allowed)
	}
}

// standsFor reports whether the target that a BMC shows is the one that was set, or a more exact name for it such as UefiHdd or UsbCd.
func standsFor(shown, target string) bool {
	moreExact := shown == "Uefi"+target || target == "Cd" && strings.HasSuffix(shown, target)
	return moreExact || slices.Contains(quirks.Names(target, nil), shown)
}

// shownTarget returns the target of an override. One that points at a boot option or a device path counts as the kind of that device.
func (o *override) shownTarget(boot object) string {
	shown := boot.Text(keyTarget)
	var option object
	switch shown {
	case "UefiBootNext":
		next := boot.Text("BootNext")
		if next == "" && o.has(quirks.PxeAsBootNext) {
			return "Pxe"
		}
		option = o.bootOption(next)
	case "UefiTarget":
		option = object{"UefiDevicePath": boot.Text("UefiTargetBootSourceOverride")}
	}
	return cmp.Or(targetOfOption(option), shown)
}
