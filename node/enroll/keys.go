// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"regexp"
	"strings"

	"ferrite/node/inventory/wire"
	"ferrite/node/rootdevice"
)

var (
	keySeparators = regexp.MustCompile(`[\s\x{a0}_-]+`)
	bmcSynonym    = regexp.MustCompile(`^(ipmi|idrac|ilo|xcc)(_|$)`)
	driverKey     = regexp.MustCompile(`^((ipmi|redfish)_[a-z0-9_]+|plugin_(address|port|system|username|password))$`)
	numberedMAC   = regexp.MustCompile(`^(mac(_address)?_?\d+|(nic|eth)_?\d+_mac(_address)?)$`)
	aliases       = map[string]string{
		"hostname": "name", "host_name": "name", "node_name": "name",
		"bmc_address": "bmc", "bmc_ip": "bmc", "bmc_ip_address": "bmc", "bmc_url": "bmc", "bmc_host": "bmc",
		"user": "bmc_user", "username": "bmc_user", "user_name": "bmc_user", "bmc_username": "bmc_user", "bmc_user_name": "bmc_user",
		"password": "bmc_password", "bmc_pass": "bmc_password", "bmc_passwd": "bmc_password", "bmc_pw": "bmc_password", "bmc_pwd": "bmc_password",
		"macs": "mac", "mac_address": "mac",
	}
)

// loginKeys map the short keys to the endings of their keys in driver_info.
var loginKeys = map[string]string{"bmc": "address", "bmc_port": "port", "bmc_user": "username", "bmc_password": "password"}

// readMembers match the members of a node's objects that Ferrite or the agent reads. They are found only in this spelling.
var readMembers = map[string]*regexp.Regexp{
	"driver_info":   regexp.MustCompile(`^((ipmi|redfish)_\w+|(deploy|rescue)_(kernel|ramdisk|iso)|kernel_append_params|bootloader|require_cleaning|force_persistent_boot_device)$`),
	"properties":    regexp.MustCompile(`^(root_device|skip_block_devices|capabilities|cpu_arch|cpus|memory_mb|local_gb|vendor|boot_mode)$`),
	"instance_info": regexp.MustCompile(`^(image_\w+|root_device|(root|ephemeral)_gb|swap_mb|kernel|ramdisk|boot_iso|kernel_append_params|capabilities|configdrive)$`),
	"extra":         regexp.MustCompile(`^(site|rack|unit)$`),
}

// folded returns a name in lower case with underscores.
func folded(name string) string {
	name = strings.ToLower(strings.TrimSpace(name))
	if !strings.ContainsAny(name, " \t\n\f\r\u00a0-") && !strings.Contains(name, "__") { // as for nearly every key of every row
		return name
	}
	return keySeparators.ReplaceAllString(name, "_")
}

// Key returns the canonical name of a column: "BMC Address" is "bmc", and "IPMI Cipher Suite" is "driver_info.ipmi_cipher_suite". The
// member of an object keeps its spelling, unless it is a setting, like properties.root_device.
func Key(column string) string {
	if meansInUse(column) {
		return "in_use"
	}
	name, member, dotted := strings.Cut(strings.TrimSpace(column), ".")
	if name = folded(name); dotted {
		return name + "." + memberKey(name, member)
	}
	if login := loginKey(bmcSynonym.ReplaceAllString(name, "bmc$2")); login != "" {
		return login
	}
	if !driverKey.MatchString(name) || strings.Contains(name, "_mac") { // the BMC's own MAC address is neither a setting nor a port
		return cmp.Or(aliases[name], name)
	}
	prefix, rest, _ := strings.Cut(name, "_")
	if login := loginKey("bmc_" + rest); login != "" {
		name = prefix + "_" + loginKeys[login]
	}
	return "driver_info." + name
}

// TypedKey is Key for a flag or an argument, where every member keeps its spelling.
func TypedKey(column string) string {
	if name, member, dotted := strings.Cut(strings.TrimSpace(column), "."); dotted {
		return folded(name) + "." + member
	}
	return Key(column)
}

// loginKey returns the key of loginKeys that a folded name stands for, or "".
func loginKey(name string) string {
	if name = cmp.Or(aliases[name], name); loginKeys[name] != "" {
		return name
	}
	return ""
}

// memberKey folds a path below a field if it names a setting. Notes like extra.Rack and properties.Vendor stay as they are, because
// scripts and ui_place may rely on their spelling.
func memberKey(field, path string) string {
	member, _, _ := strings.Cut(path, ".")
	name := folded(member)
	if holdsHints(field, name) || (field == "driver_info" || field == "instance_info") && readMembers[field].MatchString(name) {
		return foldedPath(path)
	}
	return path
}

// holdsHints reports whether a member has disk hints.
func holdsHints(field, member string) bool {
	return (member == rootdevice.HintsKey || member == rootdevice.SkipKey) && (field == "properties" || field == "instance_info")
}

// foldedPath folds a member, and the name of a disk hint below it.
func foldedPath(path string) string {
	member, rest, dotted := strings.Cut(path, ".")
	if member = folded(member); !dotted {
		return member
	} else if member == rootdevice.HintsKey {
		rest = folded(rest)
	}
	return member + "." + rest
}

func holdsPorts(key string) bool {
	isNumbered := strings.Contains(key, "mac") && numberedMAC.MatchString(key)
	return key == "mac" || key == "ports" || isNumbered
}

func isKnown(key string) bool {
	name, _, _ := strings.Cut(key, ".")
	_, isField := wire.Nodes.Field(name)
	return isField || loginKeys[key] != "" || holdsPorts(key) || isDerived(key) || isReadOnly(key)
}

// isUsable reports whether a new node can have a column.
func isUsable(key string) bool {
	name, _, _ := strings.Cut(key, ".")
	f, isField := wire.Nodes.Field(name)
	return isField && f.Create || loginKeys[key] != "" || holdsPorts(key) || isDerived(key)
}
