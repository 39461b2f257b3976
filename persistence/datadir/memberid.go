// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/hashicorp/raft"
)

// A member's raft id is its name, or name#random if it joined an existing log. A member that lost its folder rejoins under a new id,
// because its votes and entries are gone.

// MemberName is the stable name in a member's id.
func MemberName(id raft.ServerID) string {
	name, _, _ := strings.Cut(string(id), "#")
	return name
}

// IDOf returns the raft id of the member with this name.
func IDOf(servers []raft.Server, name string) raft.ServerID {
	for _, m := range servers {
		if MemberName(m.ID) == name {
			return m.ID
		}
	}
	return ""
}

// Fresh reports whether a data folder has no log yet: a conductor with one must not begin a new cluster.
func Fresh(dir string) (bool, error) {
	used, err := Folder(dir).used()
	return !used, err
}

// MemberFile is the file with the id of a member that joined.
func (d Folder) MemberFile() string { return filepath.Join(string(d), "member.id") }

// MemberID reads this folder's member id, or makes one for a folder that shall join.
func (d Folder) MemberID(name string, joins bool) (raft.ServerID, error) {
	file := d.MemberFile()
	b, err := os.ReadFile(file)
	switch {
	case err == nil:
		id := raft.ServerID(strings.TrimSpace(string(b)))
		if MemberName(id) != name {
			return "", fmt.Errorf("the data folder %s belongs to conductor %q, not to %q: give that name or another folder", d, MemberName(id), name)
		}
		return id, nil
	case !errors.Is(err, fs.ErrNotExist):
		return "", fmt.Errorf("the data folder: %w", err)
	case !joins:
		return raft.ServerID(name), nil
	}
	if used, err := d.used(); err != nil || used {
		return raft.ServerID(name), err // the folder was created before it had peers
	}
	return d.newMemberID(name)
}

func (d Folder) newMemberID(name string) (raft.ServerID, error) {
	var x [4]byte
	_, _ = rand.Read(x[:])
	id := name + "#" + hex.EncodeToString(x[:])
	if err := WriteFile(d.MemberFile(), []byte(id+"\n")); err != nil { // before the first vote under it
		return "", fmt.Errorf("the data folder: %w", err)
	}
	return raft.ServerID(id), nil
}

// RenewMemberID is Renew for the file of a running member's id.
func (d Folder) RenewMemberID(id raft.ServerID) (damage, err error) {
	if string(id) == MemberName(id) { // a founder has no such file
		return nil, nil
	}
	return Renew(d.MemberFile(), []byte(id+"\n"))
}

// used reports whether the folder holds a log with entries, or has held one that is being replaced.
func (d Folder) used() (bool, error) {
	if exists(d.RepairFile()) || exists(d.Aside()) {
		return true, nil
	}
	for _, at := range []string{d.Log(), filepath.Join(string(d), "snapshots")} {
		names, err := os.ReadDir(at)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return false, err
		}
		for _, n := range names {
			if strings.HasSuffix(n.Name(), LogSuffix) || n.IsDir() {
				return true, nil
			}
		}
	}
	return false, nil
}
