// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"ferrite/internal/sim"
)

// Drive is one of a machine's disks. The type Disk describes the system that is installed on one of them.
type Drive struct {
	Name       string `json:"name"` // like /dev/sda
	Model      string `json:"model"`
	Size       int64  `json:"size"`             // bytes
	Serial     string `json:"serial,omitempty"` // "" = it has none
	WWN        string `json:"wwn,omitempty"`
	Transport  string `json:"transport,omitempty"`
	Rotational bool   `json:"rotational"`
	Partitions int    `json:"partitions"`
	Boots      bool   `json:"boots,omitempty"` // its first partition is marked as bootable

	// Members makes it a software array, like /dev/md127, on the disks with these serial numbers.
	Members []string `json:"members,omitempty"`

	// Changes are the steps that have changed it, in order, like "write_image". One that came through a partition, an array or
	// another path adds that name. Drives with one WWN and the transport fc or iscsi are one volume, in all machines.
	Changes []string `json:"changes,omitempty"`
}

// maxChanges bounds Drive.Changes; the oldest are dropped.
const maxChanges = 16

// SetDrives replaces the disks of machine i, which has one of 10 GiB at first. The installed system is taken to be on the first.
func (f *Farm) SetDrives(i int, drives []Drive) {
	m := &f.machines[i]
	m.mu.Lock()
	defer m.mu.Unlock()
	m.drives, m.systemDrive = append([]Drive{}, drives...), 0
}

// Preinstall gives machine i a system that it had before anybody managed it.
func (f *Farm) Preinstall(i int) {
	m := &f.machines[i]
	m.mu.Lock()
	defer m.mu.Unlock()
	m.disk = &Disk{Image: "preinstalled", Bootloader: true, Time: time.Now()}
	if drives := m.ownDrives(); m.systemDrive < len(drives) {
		drives[m.systemDrive].Boots = true
	}
}

// ownDrives returns the disks for a change. The caller holds the lock.
func (m *machine) ownDrives() []Drive {
	if m.drives == nil {
		m.drives = []Drive{{Name: "/dev/sda", Model: "Simulated disk", Size: 10 << 30, Serial: fmt.Sprintf("SIM%06d", m.index), Transport: "sata"}}
	}
	return m.drives
}

func (p *process) drives() []Drive {
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	return slices.Clone(p.m.ownDrives())
}

// changeDrive records that a step has changed a disk, if the agent still lives. It reports whether the installed system is on that disk.
func (p *process) changeDrive(k int, what string, change func(*machine, *Drive)) bool {
	p.m.mu.Lock()
	if p.m.agent != p || k >= len(p.m.drives) {
		p.m.mu.Unlock()
		return false
	}
	change(p.m, &p.m.drives[k])
	p.m.record(&p.m.drives[k], what)
	changed, system := p.m.drives[k], k == p.m.systemDrive
	p.m.mu.Unlock()
	p.m.spreadChange(changed, what)
	return system
}

// record adds to the changes of a disk. The caller holds the lock.
func (m *machine) record(d *Drive, what string) {
	d.Changes = append(slices.Clone(d.Changes[max(0, len(d.Changes)-maxChanges+1):]), what)
	m.reportChange(d)
}

// reportChange takes one of m.drives. The caller holds the lock.
func (m *machine) reportChange(d *Drive) {
	system := m.systemDrive < len(m.drives) && d == &m.drives[m.systemDrive]
	m.farm.fleet.ReportEvent(sim.Event{Machine: m.index, Kind: sim.DriveChanged, Detail: d.Name, Serial: d.Serial, System: system})
}

func unpartitioned(_ *machine, d *Drive) {
	d.Partitions = 0
	d.Boots = false
}

func orNull(text string) any {
	if text == "" {
		return nil
	}
	return text
}

// device describes disk number k with the real agent's fields and types.
func (d Drive) device(k int) device {
	return device{
		"name": d.Name, "model": d.Model, "size": d.Size, "rotational": d.Rotational, "wwn": orNull(d.WWN), "serial": orNull(d.Serial), "vendor": "Ferrite",
		"wwn_with_extension": orNull(d.WWN), "wwn_vendor_extension": nil, "hctl": fmt.Sprintf("%d:0:0:0", k), "by_path": nil,
		"logical_sectors": 512, "physical_sectors": 512, "tran": orNull(d.Transport),
	}
}

// partition describes a partition, from 1. Of what identifies its disk, it has only the serial number and the WWN.
func (d Drive) partition(number int) device {
	name := d.Name
	if strings.TrimRight(name, "0123456789") != name {
		name += "p"
	}
	return device{
		"name": fmt.Sprint(name, number), "size": d.Size/int64(d.Partitions) - 1<<20, "rotational": d.Rotational,
		"serial": orNull(d.Serial), "wwn": orNull(d.WWN), "wwn_with_extension": orNull(d.WWN),
	}
}

// skipList is properties.skip_block_devices.
type skipList []map[string]any

// skipListOf reads the list of a step's node.
func skipListOf(f fields) skipList {
	var properties struct {
		List skipList `json:"skip_block_devices"`
	}
	f.nodeField("properties", &properties)
	return properties.List
}

func (l skipList) skips(d device) bool {
	return slices.ContainsFunc(l, func(hints map[string]any) bool { return hints["volume_name"] == nil && d.matches(hints) })
}

// eraseDrives runs an erase step, and returns the names of the erased disks. Like a real agent, the steps that remove signatures match
// each partition against the list by itself, whatever the list says about its disk. All steps leave out the members of an array, and
// erase the array instead. Like agent 10.2, they ignore volume_name.
func (p *process) eraseDrives(step string, skip skipList) (handled []string, system bool) {
	drives := p.drives()
	for k, d := range drives {
		skipped := skip.skips(d.device(k))
		if !skipped {
			handled = append(handled, d.Name)
		}
		if d.inArray(drives) {
			continue
		}
		if !skipped {
			system = p.changeDrive(k, step, unpartitioned) || system
			continue
		}
		for number := 1; number <= d.Partitions && step != "erase_devices"; number++ {
			if part := d.partition(number); !skip.skips(part) {
				p.changeDrive(k, fmt.Sprint(step, " ", part["name"]), func(*machine, *Drive) {})
			}
		}
	}
	return handled, system
}

// burnInDrives writes to every disk: the real step does not read the skip list.
func burnInDrives(p *process, _ fields) (any, *failure) {
	for k := range p.drives() {
		p.changeDrive(k, "burnin_disk", unpartitioned)
	}
	p.writes(func(d *Disk) { *d = Disk{RAID: d.RAID} })
	return nil, nil
}

// buildArrays partitions the members of a configuration's software arrays. The real steps do not read the skip list's disks either.
func (p *process) buildArrays(config any) {
	var wanted struct {
		Volumes []struct {
			Controller string
			Members    []map[string]any `json:"physical_disks"`
		} `json:"logical_disks"`
	}
	text, _ := json.Marshal(config)
	_ = json.Unmarshal(text, &wanted) // the members of a hardware volume are no hints
	for _, v := range wanted.Volumes {
		all := len(v.Members) == 0
		for k, d := range p.drives() {
			at := slices.IndexFunc(v.Members, d.device(k).matches)
			if at >= 0 {
				v.Members = slices.Delete(v.Members, at, at+1)
			}
			if v.Controller == "software" && (all || at >= 0) {
				p.changeDrive(k, "raid", func(_ *machine, d *Drive) { d.Partitions = 1 })
			}
		}
	}
}

// withLists is a disk as agent 10.2 matches it against the skip list when it chooses the root disk: its serial number and its WWN are
// the texts of Python lists.
func (d device) withLists() device {
	d = maps.Clone(d)
	for _, key := range []string{"serial", "wwn"} {
		if d[key] != nil {
			d[key] = fmt.Sprintf("['%s', None]", d[key])
		}
	}
	return d
}

// chooseRoot returns the number of the first disk that matches the hints, or without hints the smallest of at least 4 GiB; -1 = none.
func chooseRoot(drives []Drive, hints map[string]any, skip skipList) int {
	best := -1
	for k, d := range drives {
		switch {
		case skip.skips(d.device(k).withLists()):
		case len(hints) > 0:
			if d.device(k).matches(hints) {
				return k
			}
		case d.Size < 4<<30:
		case best < 0 || cmp.Or(cmp.Compare(d.Size, drives[best].Size), cmp.Compare(d.Name, drives[best].Name)) < 0:
			best = k
		}
	}
	return best
}

// rootDrive chooses the disk for an installation. The arrays that a step builds are not listed as disks here, so hints that match none
// mean such an array.
func (p *process) rootDrive(f fields) (int, *failure) {
	given, skip := rootHints(f), skipListOf(f)
	if err := checkHints(given); err != nil {
		return 0, err
	}
	if !truthy(given) { // a real agent looks the node up again, and keeps the node that it has if there is no answer
		var answer fields
		if _, data, err := p.call(http.MethodGet, p.lookupPath(), 62, nil); err == nil && json.Unmarshal(data, &answer) == nil && answer["node"] != nil {
			skip = skipListOf(answer)
		}
	}
	var hints map[string]any
	_ = json.Unmarshal(given, &hints) // checked above
	if k := chooseRoot(p.drives(), hints, skip); k >= 0 {
		return k, nil
	}
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	if p.m.disk != nil && p.m.disk.RAID != nil {
		return 0, nil
	}
	return 0, &failure{"DeviceNotFound", 404, "Error finding the disk or partition device to deploy the image onto", "No suitable device was found for deployment using these hints " + string(given)}
}

// install records that a step has written a system to a disk.
func (p *process) install(k int, step string) {
	p.changeDrive(k, step, func(m *machine, d *Drive) {
		m.systemDrive = k
		d.Partitions = 1
		d.Boots = true
	})
}
