// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"encoding/json"
	"strings"

	"ferrite/internal/sim"
)

var extensions = []string{"clean", "deploy", "image", "log", "poll", "rescue", "service", "standby", "system"}

// orders are the commands of an agent (spec agent.md section 5).
var orders = map[string]order{
	"clean.get_clean_steps":        {quick: true, takes: []string{"node", "ports"}, do: offer("clean")},
	"deploy.get_deploy_steps":      {quick: true, takes: []string{"node", "ports"}, do: offer("deploy")},
	"service.get_service_steps":    {quick: true, takes: []string{"node", "ports"}, do: offer("service")},
	"clean.execute_clean_step":     {check: wantStep, names: named, do: execute("clean")},
	"deploy.execute_deploy_step":   {check: wantStep, names: named, do: execute("deploy")},
	"service.execute_service_step": {check: wantStep, names: named, do: execute("service")},
	"standby.prepare_image":        {check: wantImage, do: writeImage},
	"standby.get_partition_uuids":  {quick: true, do: partitions},
	"standby.sync":                 {quick: true, do: nothing},
	"standby.power_off":            {do: setClock, then: powerOff},
	"standby.run_image":            {do: nothing, then: restart},
	"image.install_bootloader":     {do: installBootloader},
	"rescue.finalize_rescue":       {quick: true, takes: []string{"rescue_password", "hashed"}, do: setPassword, then: leaves(Rescue)},
	"system.lockdown":              {quick: true, do: nothing, then: leaves(Locked)},
	"log.collect_system_logs":      {quick: true, do: collectLogs},
	"poll.get_hardware_info":       {quick: true, do: func(p *process, _ fields) (any, *failure) { return p.inventory()["inventory"], nil }},
}

func wantStep(f fields) string {
	if m := named(f); m.Step == "" || m.Interface == "" {
		return "wanted a step with its interface and step"
	}
	return ""
}

// wantImage says which field of an image is missing.
func wantImage(f fields) string {
	var info map[string]json.RawMessage
	if json.Unmarshal(f["image_info"], &info) != nil {
		return "wanted image_info"
	}
	for _, key := range []string{"id", "urls"} {
		if info[key] == nil {
			return "Image is missing '" + key + "' field."
		}
	}
	if (info["os_hash_algo"] == nil) != (info["os_hash_value"] == nil) {
		return "Image has only one of 'os_hash_algo' and 'os_hash_value'."
	}
	if info["checksum"] == nil && (info["os_hash_algo"] == nil || info["os_hash_value"] == nil) {
		return "Image is missing 'checksum', or 'os_hash_algo' and 'os_hash_value' fields."
	}
	return ""
}

func named(f fields) (m mark) {
	_ = json.Unmarshal(f["step"], &m) // an invalid step has no name
	return m
}

// setClock is what a real agent does first when it is to power off.
func setClock(p *process, _ fields) (any, *failure) {
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	if p.m.fault == StaysOn {
		return nil, &failure{"CommandExecutionError", 500, "Command execution failed", "No such file or directory: 'hwclock'"}
	}
	return nil, nil
}

func powerOff(p *process) {
	if p.alive() {
		p.m.farm.fleet.BMC(p.m.index).SetPower(false)
	}
}

func restart(p *process) {
	if p.alive() {
		p.m.farm.fleet.BMC(p.m.index).Restart()
	}
}

// leaves ends the agent while its machine stays on.
func leaves(s State) func(*process) {
	return func(p *process) {
		p.m.mu.Lock()
		defer p.m.mu.Unlock()
		if p.m.agent == p {
			p.m.endAgent()
			p.m.state = s
		}
	}
}

// partitions returns nothing before an image is written, and the GPT disk id after a whole-disk image.
func partitions(p *process, _ fields) (any, *failure) {
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	d := p.m.disk
	switch {
	case !d.bootable() || !p.wrote:
		return map[string]string{}, nil
	case d.Type == "partition":
		return map[string]string{"root uuid": d.RootUUID, "efi system partition uuid": strings.ToUpper(d.RootUUID[:4] + "-" + d.RootUUID[4:8])}, nil
	default:
		return map[string]string{"root uuid": d.RootUUID}, nil
	}
}

// installBootloader writes the loader, and for UEFI the firmware's boot entry.
func installBootloader(p *process, f fields) (any, *failure) {
	result, err := writeBootloader(p, f)
	if err == nil && string(f["target_boot_mode"]) == `"uefi"` {
		p.m.farm.fleet.BMC(p.m.index).WriteBootEntry()
	}
	return result, err
}

func writeBootloader(p *process, f fields) (any, *failure) {
	var root string
	_ = json.Unmarshal(f["root_uuid"], &root)
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	d := p.m.disk
	if !d.bootable() || d.Type == "partition" && root != d.RootUUID { // the file systems of a whole disk are not known here
		return nil, &failure{"DeviceNotFound", 404, "Error finding the disk or partition device to deploy the image onto", "No partition with UUID " + root + " found on device /dev/sda"}
	}
	bios := string(f["target_boot_mode"]) == `"bios"`
	if bios && (root == "" || root == "0x00000000") { // it installs nothing, and succeeds
		return nil, nil
	}
	if (d.Type == "partition" || bios) && !p.installsGRUB {
		return nil, &failure{"InvalidImage", 500, "The provided image is not valid for use", "the lookup did not set enable_bios_bootloader_install"}
	}
	if d.Type == "partition" || bios { // a whole disk for UEFI has its loader already
		p.m.report(sim.FilesWritten, "boot loader")
	}
	d.Bootloader = true
	return nil, nil
}

func setPassword(p *process, f fields) (any, *failure) {
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	if string(f["hashed"]) != "true" {
		p.m.rescueHash = "hashed by the agent"
		return nil, nil
	}
	_ = json.Unmarshal(f["rescue_password"], &p.m.rescueHash) // the real agent checks nothing either
	return nil, nil
}
