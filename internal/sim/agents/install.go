// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
)

// installContainer records a bootable container without asking its registry. The real step has three parameters and no defaults.
func installContainer(p *process, f fields) (any, *failure) {
	var source string
	var auth []byte // base64 on the wire
	if json.Unmarshal(f["image_source"], &source) != nil || f["configdrive"] == nil || json.Unmarshal(f["oci_pull_secret"], &auth) != nil {
		return nil, stepFailure("deploy", "wanted image_source, configdrive and oci_pull_secret")
	}
	if _, err := base64.StdEncoding.DecodeString(string(auth)); err != nil { // older agents copy it into podman's auth file
		return nil, stepFailure("deploy", "podman cannot read its auth file: "+err.Error())
	}
	var info fields
	f.nodeField("instance_info", &info)
	if keys := info["bootc_authorized_keys"]; truthy(keys) && keys[0] != '"' {
		return nil, stepFailure("deploy", "AttributeError: bootc_authorized_keys is no string")
	}
	drive, missing := p.rootDrive(f)
	if missing != nil {
		return nil, missing
	}
	p.install(drive, "execute_bootc_install")
	p.writes(func(d *Disk) {
		*d = Disk{Image: source, Type: "bootc", Bootloader: true, RAID: d.RAID, Encrypted: truthy(info["bootc_tpm2_luks"])}
	})
	if err := p.writeDrive(f); err != nil {
		return nil, err
	}
	return fmt.Sprintf("execute_bootc_install: Container image (%s) written to device %s", source, p.drives()[drive].Name), nil
}

// truthy judges a value as Python does, for which the string "False" is true.
func truthy(v json.RawMessage) bool {
	return !slices.Contains([]string{"", "null", "false", "0", `""`, "[]", "{}"}, string(v))
}

// installCustom stands for a site's own installer, which takes no arguments and finds the config drive in the node.
func installCustom(p *process, f fields) (any, *failure) {
	var info fields
	f.nodeField("instance_info", &info)
	drive, sum := info["configdrive"], ""
	if string(drive) == `"`+masked+`"` {
		return nil, stepFailure("deploy", "the config drive is masked")
	}
	if truthy(drive) {
		sum = fmt.Sprintf("%x", sha256.Sum256(drive))
	}
	p.writes(func(d *Disk) {
		*d = Disk{Image: "example", Type: "custom", Bootloader: true, RAID: d.RAID, ConfigDrive: sum}
	})
	return nil, nil
}
