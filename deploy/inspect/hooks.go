// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/rootdevice"
)

// hooks by Ironic's names.
var hooks = map[string]func(*run) error{
	"ramdisk-error":         (*run).ramdiskError,
	"validate-interfaces":   (*run).validateInterfaces,
	"ports":                 (*run).syncPorts,
	"architecture":          (*run).architecture,
	"memory":                (*run).memory,
	"cpus":                  (*run).cpus,
	"boot-mode":             (*run).bootMode,
	"cpu-capabilities":      (*run).cpuCapabilities,
	"root-device":           (*run).rootDevice,
	"local-link-connection": (*run).localLinks,
	"parse-lldp":            (*run).parseLLDP,
	"physical-network":      (*run).physicalNetworks,
	"pci-devices":           (*run).countPCIDevices,
	"accelerators":          (*run).accelerators,
	"extra-hardware":        (*run).extraHardware,
	"raid-device":           (*run).raidDevice,
}

// KnownHooks returns the words that the list of hooks may have.
func KnownHooks() []string { return append(slices.Sorted(maps.Keys(hooks)), "$default_hooks") }

// hookNames expands $default_hooks.
func (c Config) hookNames() (names []string) {
	for _, name := range c.Hooks {
		if name == "$default_hooks" {
			names = append(names, "ramdisk-error", "validate-interfaces", "ports", "architecture")
		} else {
			names = append(names, name)
		}
	}
	return names
}

// Validate refuses unknown hooks and an order that cannot work.
func (c Config) Validate() error {
	names := c.hookNames()
	for i, name := range names {
		if hooks[name] == nil {
			return fmt.Errorf("inspector.hooks has %q: wanted $default_hooks or some of %s", name, strings.Join(slices.Sorted(maps.Keys(hooks)), ", "))
		}
		if (name == "ports" || name == "local-link-connection" || name == "physical-network") && !slices.Contains(names[:i], "validate-interfaces") {
			return fmt.Errorf("inspector.hooks has %q: wanted validate-interfaces before it", name)
		}
	}
	if slices.Contains(names, "accelerators") && c.AcceleratorsFile == "" {
		return errors.New(`inspector.hooks has "accelerators": wanted the file of devices in inspector.known_accelerators`)
	}
	_, networks := c.networks()
	_, aliases := c.pciAliases()
	return errors.Join(networks, aliases)
}

func (r *run) runHooks() error {
	for _, name := range r.cfg.hookNames() {
		if err := hooks[name](r); err != nil {
			return fmt.Errorf("hook %s: %w", name, err)
		}
	}
	return nil
}

func (r *run) ramdiskError() error {
	if e := r.plugin["error"]; !empty(e) {
		return fmt.Errorf("the ramdisk reported an error: %s", text(e))
	}
	return nil
}

func (r *run) architecture() error {
	arch, _ := at(r.inventory, "cpu", "architecture").(string)
	if arch == "" || len(arch) > 64 {
		r.log("The inventory has no usable cpu.architecture: cpu_arch is not set.")
		return nil
	}
	return r.setProperty("cpu_arch", arch)
}

func (r *run) memory() error {
	mb, ok := number(at(r.inventory, "memory", "physical_mb"))
	if !ok {
		r.log("The inventory has no number in memory.physical_mb: memory_mb is not set.") // the agent's lshw has failed
		return nil
	}
	return r.setProperty("memory_mb", mb)
}

func (r *run) cpus() error {
	count, ok := number(at(r.inventory, "cpu", "count"))
	if !ok || count < 1 {
		r.log("The inventory has no number in cpu.count: cpus is not set.")
		return nil
	}
	return r.setProperty("cpus", count)
}

// bootMode records the mode that the ramdisk was booted in, unless the operator has chosen one.
func (r *run) bootMode() error {
	mode := at(r.inventory, "boot", "current_boot_mode")
	if _, chosen := r.capabilities()["boot_mode"]; chosen || mode != "uefi" && mode != "bios" {
		return nil
	}
	return r.setCapability("boot_mode", text(mode))
}

var capabilityOfFlag = map[string]string{
	"vmx": "cpu_vt", "svm": "cpu_vt", "aes": "cpu_aes", "pse": "cpu_hugepages", "pdpe1gb": "cpu_hugepages_1g", "smx": "cpu_txt",
}

func (r *run) cpuCapabilities() error {
	flags, _ := at(r.inventory, "cpu", "flags").([]any)
	for flag, name := range capabilityOfFlag {
		if !slices.Contains(flags, any(flag)) {
			continue
		}
		if err := r.setCapability(name, "true"); err != nil {
			return err
		}
	}
	return nil
}

const gibibyte = 1 << 30

// rootDevice sets local_gb, less 1 GiB for partitioning. The agent chooses root_disk before it knows its node, so hints and the
// skip list are applied here.
func (r *run) rootDevice() error {
	properties := r.Want.Properties
	if !empty(properties["root_device"]) || !empty(properties["skip_block_devices"]) {
		disks, _ := r.inventory["disks"].([]any)
		disk, err := rootdevice.Choose(disks, properties, nil)
		if err != nil {
			return err
		}
		if r.plugin = node.Without(r.plugin, "root_disk"); disk != nil {
			r.plugin = node.With(r.plugin, "root_disk", disk)
		}
	}
	bytes, known := number(at(r.plugin, "root_disk", "size"))
	if !known && r.plugin["root_disk"] != nil {
		r.log("The inventory has no size for the root disk: local_gb is not set.")
		return nil
	}
	gb := max(math.Floor(bytes/gibibyte)-1, 0)
	r.plugin = node.With(r.plugin, "local_gb", gb)
	return r.setProperty("local_gb", gb)
}
