// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Source says where a repair takes the data from.
type Source string

// Sources of a repair.
const (
	// OwnLog rebuilds the state from the folder's snapshot and log. The member keeps its vote.
	OwnLog Source = "own log"
	// Peers replaces log, snapshot and state. The member joins under a new id, because it no longer has the entries that it has confirmed.
	Peers Source = "peers"
)

// Repair is the content of the file DAMAGED, which exists from when damage is found until a good copy is in place.
type Repair struct {
	Format   int
	From     Source
	Found    string // the damage
	Reached  uint64 `json:",omitempty"` // the log had this entry
	SetAside bool   `json:",omitempty"` // the damaged data has been moved, and its replacement may have begun
	Attempts int    `json:",omitempty"` // how often data has been set aside
}

const repairFormat = 1

// RepairFile is the path of the file DAMAGED.
func (d Folder) RepairFile() string { return filepath.Join(string(d), "DAMAGED") }

// Aside is the folder that keeps damaged data during a repair.
func (d Folder) Aside() string { return filepath.Join(string(d), "damaged") }

// Repair reads the file DAMAGED; nil = no repair is under way. If that file is damaged too, the folder shows what was begun.
func (d Folder) Repair() (*Repair, error) {
	data, err := os.ReadFile(d.RepairFile())
	gone := errors.Is(err, fs.ErrNotExist)
	if err != nil && !gone {
		return nil, err
	}
	var r Repair
	readable := json.Unmarshal(data, &r) == nil && r.Format == repairFormat
	knownSource := r.From == OwnLog || r.From == Peers
	if readable && knownSource {
		return &r, nil
	}
	switch {
	case exists(filepath.Join(d.Aside(), filepath.Base(d.Log()))):
		return &Repair{From: Peers, Found: "its log was set aside"}, nil
	case gone:
		return nil, nil
	}
	return &Repair{From: OwnLog, Found: "its state was found damaged"}, nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// NoteRepair writes the file DAMAGED.
func (d Folder) NoteRepair(r Repair) error {
	r.Format = repairFormat
	data, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return WriteFile(d.RepairFile(), append(data, '\n'))
}

// CheckSound refuses a folder whose repair has not ended: it may hold only a part of the data.
func (d Folder) CheckSound() error {
	r, err := d.Repair()
	if r == nil {
		return err
	}
	return fmt.Errorf("the repair of %s has not ended (%s): start its conductor, which goes on with it; if that cannot succeed, see docs/guides/TROUBLESHOOTING.md", d, r.Found)
}

// CheckLogKept is CheckSound, but accepts a folder whose state is being rebuilt from its own log. That repair ends only once there is a
// leader, for which the log may have to be recovered first.
func (d Folder) CheckLogKept() error {
	if r, _ := d.Repair(); r != nil && r.From == OwnLog && r.SetAside {
		return nil
	}
	return d.CheckSound()
}

// SetAside moves what a repair replaces into the folder Aside, and notes that. It may be repeated after a crash.
func (d Folder) SetAside(r *Repair, name string) error {
	if err := errors.Join(d.NoteRepair(*r), os.MkdirAll(d.Aside(), 0o700)); err != nil {
		return err
	}
	paths, err := filepath.Glob(filepath.Join(string(d), "state-*"))
	if err != nil {
		return err
	}
	if r.From == Peers {
		// The id changes first: with its old one and without its log, the member could vote for a leader that lacks what it has confirmed.
		if err := d.renewMemberID(name); err != nil {
			return err
		}
		paths = append(paths, d.Log(), d.Snapshots(), d.clusterFile())
	}
	for _, path := range paths {
		if err := d.moveAside(path, r.Attempts > 0); err != nil {
			return err
		}
	}
	if err := errors.Join(SyncDir(d.Aside()), WriteFile(d.Current(), []byte(firstState+"\n"))); err != nil {
		return err
	}
	r.SetAside, r.Attempts = true, r.Attempts+1
	return d.NoteRepair(*r)
}

func (d Folder) renewMemberID(name string) error {
	kept := filepath.Join(d.Aside(), filepath.Base(d.MemberFile()))
	if id, err := os.ReadFile(d.MemberFile()); !exists(kept) {
		if err != nil {
			id = []byte(name + "\n") // a founder has no such file
		}
		if err := WriteFile(kept, id); err != nil {
			return err
		}
	}
	_, err := d.newMemberID(name)
	return err
}

// moveAside keeps the data that was set aside first. What a failed attempt has made since is deleted, so that the folder stays bounded.
func (d Folder) moveAside(path string, again bool) error {
	to := filepath.Join(d.Aside(), filepath.Base(path))
	if exists(to) || again && strings.HasPrefix(filepath.Base(path), "state-") {
		return os.RemoveAll(path)
	}
	if err := os.Rename(path, to); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// EndRepair deletes what was set aside, once a good copy is in place.
func (d Folder) EndRepair() error {
	if err := os.RemoveAll(d.Aside()); err != nil {
		return err
	}
	if err := os.Remove(d.RepairFile()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return SyncDir(string(d))
}

// Renew writes a small file anew unless it has the content that a running conductor knows. It returns the damage that it has repaired.
func Renew(path string, want []byte) (damage, err error) {
	got, err := ReadAllUncached(path, func(int) error { return nil })
	switch {
	case errors.As(err, new(*Damage)):
		damage = err
	case err != nil || strings.TrimSpace(string(got)) == strings.TrimSpace(string(want)):
		return nil, err
	default:
		damage = Damaged(path, "it says %.80q, wanted %.80q", got, want)
	}
	return damage, WriteFile(path, want)
}
