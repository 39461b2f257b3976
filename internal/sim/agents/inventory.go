// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"maps"
	"net/http"
	"strings"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/sim"
)

// inspect sends the inventory before the lookup, if the kernel parameters ask for it. The lookup follows even if that fails.
func (p *process) inspect() {
	where := p.params["ipa-inspection-callback-url"]
	if where == "" {
		return
	}
	report := p.inventory()
	if p.m.farm.cfg.Collected != nil {
		maps.Copy(report, p.m.farm.cfg.Collected(p.m.index))
	}
	report["logs"] = p.logs()
	body, err := json.Marshal(report)
	for try := 0; err == nil && try < 5 && p.alive(); try++ {
		var status int
		var data []byte
		for url := range strings.SplitSeq(where, ",") {
			if status, data, err = p.ask(http.MethodPost, url, nil, body); err == nil { // older agents send no Content-Type
				break
			}
		}
		if err == nil && status < 300 {
			var doc struct{ UUID string } // the real agent reads only this form
			if json.Unmarshal(data, &doc) == nil && doc.UUID != "" {
				p.uuid = doc.UUID
			}
			return
		}
		if err == nil && status != http.StatusConflict && status < 500 {
			err = fmt.Errorf("status %d: %.200s", status, data)
			break
		}
		err = nil
		ctxtime.Sleep(p.ctx, p.m.farm.cfg.pause(between(5*time.Second, 1, 6)))
	}
	if err != nil {
		p.says(Lookup, "inspection: "+err.Error())
	}
}

// inventory describes the machine with the real agent's fields and types: it has one card.
func (p *process) inventory() map[string]any {
	m := p.m
	h := m.hardware()
	bmcAddress := m.farm.fleet.Addr(m.index).Addr().String()
	m.mu.Lock()
	if m.fault == NoBMCAddress {
		bmcAddress = "0.0.0.0"
	}
	m.mu.Unlock()
	drives, disks := p.drives(), []device{}
	for k, d := range drives {
		disks = append(disks, d.device(k))
	}
	var root device
	if k := chooseRoot(drives, nil, nil); k >= 0 {
		root = disks[k]
	}
	report := map[string]any{
		"inventory": map[string]any{
			"interfaces": []any{map[string]any{
				"name": "eth0", "mac_address": m.mac(), "ipv4_address": "127.0.0.1", "ipv6_address": nil, "has_carrier": true, "lldp": nil,
				"vendor": "0x1af4", "product": "0x0001", "client_id": nil, "biosdevname": nil, "speed_mbps": 10000, "pci_address": "0000:00:03.0", "driver": "virtio_net",
			}},
			"cpu":           map[string]any{"model_name": h.CPUModel, "frequency": "2000.0000", "count": h.CPUs, "architecture": "x86_64", "flags": []string{"lm"}, "socket_count": 1},
			"disks":         disks,
			"memory":        map[string]any{"total": h.MemoryMB << 20, "physical_mb": h.MemoryMB},
			"bmc_address":   bmcAddress,
			"bmc_v6address": nil,
			"system_vendor": map[string]any{
				"product_name": h.Model, "serial_number": h.Serial, "manufacturer": h.Vendor,
				"firmware": map[string]any{"vendor": h.Vendor, "version": h.BIOS, "build_date": "01/01/2026"},
			},
			"boot":     map[string]any{"current_boot_mode": "uefi", "pxe_interface": m.mac()},
			"hostname": "localhost",
		},
		"root_disk": root, "boot_interface": m.mac(), "error": nil,
		"configuration": map[string]any{"collectors": []string{"default"}, "managers": []any{map[string]string{"name": "generic_hardware_manager", "version": "1.0"}}},
	}
	addCollected(report, h)
	return report
}

// addCollected adds the results of the collectors lldp and pci-devices, as a ramdisk does that was built with them.
func addCollected(report map[string]any, h sim.Hardware) {
	if h.Switch != "" {
		chassis, port := fmt.Sprintf("040200%08x", crc32.ChecksumIEEE([]byte(h.Switch))), fmt.Sprintf("05%x", h.SwitchPort)
		report["lldp_raw"] = map[string][][]any{"eth0": {{1, chassis}, {2, port}, {5, fmt.Sprintf("%x", h.Switch)}, {0, ""}}}
	}
	var devices []any
	for i := range h.GPUs {
		devices = append(devices, map[string]any{"vendor_id": "10de", "product_id": "2330", "class": "030200", "revision": "a1", "bus": fmt.Sprintf("0000:%02x:00.0", 0x17+i)})
	}
	if devices != nil {
		report["pci_devices"] = devices
	}
}
