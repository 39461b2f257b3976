// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"encoding/json"
	"time"
)

// writes changes the disk, if the agent still lives.
func (p *process) writes(change func(*Disk)) {
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	if p.m.agent != p {
		return
	}
	var d Disk
	if p.m.disk != nil {
		d = *p.m.disk
	}
	change(&d)
	d.Time = time.Now()
	p.m.disk = &d
}

func erase(how string) func(*process, fields) (any, *failure) {
	return func(p *process, _ fields) (any, *failure) {
		p.writes(func(d *Disk) { *d = Disk{Erased: how, RAID: d.RAID} })
		if how != "erase_devices" {
			return nil, nil
		}
		return map[string]string{"/dev/sda": "erased"}, nil
	}
}

// applyRAID takes the configuration from an argument, or from the node; "" = delete it.
func applyRAID(key string) func(*process, fields) (any, *failure) {
	return func(p *process, f fields) (any, *failure) {
		var config any
		switch key {
		case "":
		case "target_raid_config":
			if len(f) > 1 { // besides the node
				return nil, stepFailure("clean", "TypeError: create_configuration takes no arguments")
			}
			var node fields
			if json.Unmarshal(f["node"], &node) == nil {
				_ = json.Unmarshal(node[key], &config) // invalid input leaves it nil
			}
		default:
			_ = json.Unmarshal(f[key], &config)
		}
		if key != "" && config == nil {
			return nil, &failure{"SoftwareRAIDError", 500, "Software RAID caused unknown error", "wanted " + key}
		}
		p.writes(func(d *Disk) { *d = Disk{RAID: config, Erased: d.Erased} })
		return config, nil
	}
}

func injectFiles(p *process, f fields) (any, *failure) {
	var files []struct{ Path string }
	if json.Unmarshal(f["files"], &files) != nil || len(files) == 0 {
		return nil, &failure{"InvalidCommandParamsError", 400, "Invalid command parameters", "files: wanted a list of objects with path and content"}
	}
	p.writes(func(d *Disk) {
		for _, x := range files {
			d.Files = append(d.Files, x.Path)
		}
	})
	return nil, nil
}

// installContainer records a bootable container without asking its registry. The real step has three parameters and no defaults.
func installContainer(p *process, f fields) (any, *failure) {
	var source string
	if json.Unmarshal(f["image_source"], &source) != nil || f["configdrive"] == nil || f["oci_pull_secret"] == nil {
		return nil, stepFailure("deploy", "wanted image_source, configdrive and oci_pull_secret")
	}
	p.writes(func(d *Disk) { *d = Disk{Image: source, Type: "bootc", Bootloader: true, RAID: d.RAID} })
	return nil, nil
}
