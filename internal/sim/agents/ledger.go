// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"time"
)

// Cut is the status of a command in the ledger whose agent ended before it did.
const Cut = "CUT"

// Command is one command that an agent has begun.
type Command struct {
	ID        string     `json:"id"`
	Time      time.Time  `json:"time"`
	Ended     *time.Time `json:"ended"`
	Boot      int        `json:"boot"` // which start of the machine it was in
	Name      string     `json:"name"` // with its extension
	Interface string     `json:"interface,omitempty"`
	Step      string     `json:"step,omitempty"`
	Run       string     `json:"run,omitempty"` // the conductor's own mark in the step
	Status    string     `json:"status"`
	Error     string     `json:"error,omitempty"`
}

func (c *Command) close(status, why string) {
	now := time.Now()
	c.Ended, c.Status, c.Error = &now, status, why
}

// Disk is what is written on a machine's disk.
type Disk struct {
	Image       string    `json:"image,omitempty"` // URL; "" = no system
	Checksum    string    `json:"checksum,omitempty"`
	Checked     bool      `json:"checked"` // the image was read, and matches its checksum
	Bytes       int64     `json:"bytes"`
	Type        string    `json:"type,omitempty"` // whole-disk or partition
	RootUUID    string    `json:"root_uuid,omitempty"`
	Bootloader  bool      `json:"bootloader"`
	ConfigDrive string    `json:"config_drive,omitempty"`       // sha256 of what was unpacked
	DriveLabel  string    `json:"config_drive_label,omitempty"` // "" = it is no ISO 9660 image
	Files       []string  `json:"files,omitempty"`              // that were injected
	Erased      string    `json:"erased,omitempty"`             // the step that did it last
	EraseMethod string    `json:"erase_method,omitempty"`       // of erase_devices
	Encrypted   bool      `json:"encrypted,omitempty"`          // by bootc
	RAID        any       `json:"raid,omitempty"`
	Time        time.Time `json:"time"` // of the last change

	partitioned bool // the image begins with a partition table
	unsafe      bool // the image fails the safety check of an agent
}

func (d *Disk) bootable() bool { return d != nil && d.Image != "" }

// LedgerHelp describes the keys of a Ledger to users.
const LedgerHelp = `  state        off, firmware, lookup, agent, lost (silent until a restart), rescue, locked, installer, system (from disk) or nothing
  note         why the machine is stuck
  commands     id, time, ended, boot, name, interface, step, run, error and status (CUT: the agent stopped meanwhile)
  refused      the number of refused commands
  disk         image, checksum, checked, bytes, type, root_uuid, bootloader, config_drive (SHA-256, unpacked),
               config_drive_label, files, erased, erase_method, encrypted, raid and time; null if nothing was written
  drives       name, model, size, serial, wwn, transport, rotational, partitions, members (the serial numbers of an
               array's disks), boots (it has a boot partition) and changes (the steps that made them)
  rescue_hash  the password hash of a running rescue system
  volumes      the iSCSI volumes of a running system
It also shows node, mac, fault, boots, installs, heartbeats, last_heartbeat and started_at (by the agent's own clock).
`

// Ledger is the recorded state of a machine and its agents.
type Ledger struct {
	Index         int        `json:"index"`
	MAC           string     `json:"mac"`
	State         State      `json:"state"`
	Note          string     `json:"note"`
	Boots         int        `json:"boots"`
	Installs      int        `json:"installs,omitempty"` // how often an installer has erased the disk
	Node          string     `json:"node"`               // result of the last lookup
	StartedAt     *time.Time `json:"started_at"`         // of the agent, by its own clock
	Heartbeats    int        `json:"heartbeats"`
	LastHeartbeat *time.Time `json:"last_heartbeat"`
	Refused       int        `json:"refused"` // commands
	Fault         Fault      `json:"fault"`
	Commands      []Command  `json:"commands"`
	Disk          *Disk      `json:"disk"`
	Drives        []Drive    `json:"drives,omitempty"`      // once an agent has listed them, or they were set
	RescueHash    string     `json:"rescue_hash,omitempty"` // of the rescue user's password, while the rescue system runs
	Volumes       []Volume   `json:"volumes,omitempty"`     // while the system runs from the first of them
}

// Look returns the ledger of machine i.
func (f *Farm) Look(i int) Ledger {
	m := &f.machines[i]
	m.mu.Lock()
	defer m.mu.Unlock()
	l := Ledger{
		Index: i, MAC: m.mac(), State: cmp.Or(m.state, Off), Note: m.note, Boots: m.boots, Node: m.node, Heartbeats: m.beats, Refused: m.refused,
		Installs: m.installs, Fault: m.fault, RescueHash: m.rescueHash, Volumes: m.volumes, Drives: slices.Clone(m.drives), Commands: append([]Command{}, m.told...),
	}
	if m.agent != nil {
		l.StartedAt = new(m.agent.started)
	}
	if m.beats > 0 {
		l.LastHeartbeat = new(m.lastBeat)
	}
	if m.disk != nil {
		d := *m.disk
		d.Files = slices.Clone(d.Files)
		l.Disk = &d
	}
	return l
}

// SetFault gives machine i's agent a fault, "" = none.
func (f *Farm) SetFault(i int, fault Fault) error {
	if err := fault.valid(); err != nil {
		return err
	}
	m := &f.machines[i]
	m.mu.Lock()
	defer m.mu.Unlock()
	m.fault, m.harmed, m.steps = fault, false, 0
	return nil
}

func (f *Farm) get(w http.ResponseWriter, _ *http.Request, i int) { reply(w, http.StatusOK, f.Look(i)) }

// put takes {"fault": "dies"}, {"drives": [...]}, {"mac": "..."}, {"serial": "..."} or several of them.
func (f *Farm) put(w http.ResponseWriter, r *http.Request, i int) {
	var c struct {
		Fault  *Fault  `json:"fault"`
		Drives []Drive `json:"drives"`
		MAC    string  `json:"mac"`
		Serial string  `json:"serial"`
	}
	dec := json.NewDecoder(http.MaxBytesReader(w, r.Body, 64<<10))
	dec.DisallowUnknownFields()
	err := dec.Decode(&c)
	empty := c.Fault == nil && c.Drives == nil && c.MAC+c.Serial == ""
	if _, more := dec.Token(); err == nil && (more != io.EOF || empty) {
		err = errors.New("found something else")
	}
	var card net.HardwareAddr
	if err == nil && c.MAC != "" {
		card, err = net.ParseMAC(c.MAC)
	}
	if err == nil && c.Fault != nil {
		err = f.SetFault(i, *c.Fault)
	}
	if err == nil && c.Drives != nil {
		f.SetDrives(i, c.Drives)
	}
	if err == nil && card != nil {
		f.SetCard(i, card.String())
	}
	if err == nil && c.Serial != "" {
		f.SetSerial(i, c.Serial)
	}
	if err != nil {
		reply(w, http.StatusBadRequest, map[string]string{"error": fmt.Sprintf("wanted a JSON object with fault, drives, mac or serial: %v", err)})
		return
	}
	f.get(w, r, i)
}

func reply(w http.ResponseWriter, code int, doc any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(doc)
}
