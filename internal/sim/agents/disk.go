// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"encoding/json"
	"fmt"
	"time"

	"ferrite/internal/sim"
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
	return func(p *process, f fields) (any, *failure) {
		handled, system := p.eraseDrives(how, skipListOf(f))
		if system {
			p.writes(func(d *Disk) { *d = Disk{Erased: how, RAID: d.RAID} })
		}
		if how != "erase_devices" {
			return nil, nil
		}
		if system {
			p.writes(func(d *Disk) { d.EraseMethod = eraseMethod(f) })
		}
		result := map[string]any{}
		for _, name := range handled {
			result[name] = nil // the stock agent does not tell how it has erased a disk, or that it has passed one over
		}
		return result, nil
	}
}

const secureErase = "secure erase"

// eraseMethod is what erase_devices does to an ATA disk that supports secure erase.
func eraseMethod(f fields) string {
	options := struct {
		Secure bool `json:"agent_enable_ata_secure_erase"`
		Passes int  `json:"agent_erase_devices_iterations"`
		Zeros  bool `json:"agent_erase_devices_zeroize"`
	}{true, 1, true}
	if f.nodeField("driver_internal_info", &options); options.Secure {
		return secureErase
	}
	return fmt.Sprintf("shred passes=%d zeros=%t", options.Passes, options.Zeros)
}

// nodeField reads a field of a step's node. A missing or invalid one leaves the target as it is.
func (f fields) nodeField(key string, to any) {
	var node fields
	if json.Unmarshal(f["node"], &node) == nil {
		_ = json.Unmarshal(node[key], to)
	}
}

// applyRAID takes the configuration from an argument, or from the node; "" = delete it.
func applyRAID(key string) func(*process, fields) (any, *failure) {
	return func(p *process, f fields) (any, *failure) {
		var config any
		switch key {
		case "":
		case "target_raid_config":
			f.nodeField(key, &config)
		default:
			_ = json.Unmarshal(f[key], &config)
		}
		if key != "" && config == nil {
			return nil, &failure{"SoftwareRAIDError", 500, "Software RAID caused unknown error", "wanted " + key}
		}
		p.m.report(sim.ArraysChanged, "")
		p.buildArrays(config)
		p.writes(func(d *Disk) { *d = Disk{RAID: config, Erased: d.Erased} })
		return config, nil
	}
}

func injectFiles(p *process, f fields) (any, *failure) {
	var files []struct{ Path string }
	if json.Unmarshal(f["files"], &files) != nil || len(files) == 0 {
		return nil, &failure{"InvalidCommandParamsError", 400, "Invalid command parameters", "files: wanted a list of objects with path and content"}
	}
	p.m.report(sim.FilesWritten, "injected files")
	p.writes(func(d *Disk) {
		for _, x := range files {
			d.Files = append(d.Files, x.Path)
		}
	})
	return nil, nil
}
