// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package seal

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"ferrite/persistence/datadir"
)

// Rotation is the content of key.rotation.
type Rotation struct {
	Format   int
	From, To string // fingerprints
	Old, New string // the keys, each sealed with the other
	// Several marks a replicated log, which decides when the new key seals; until then key.check names the old one.
	Several bool `json:",omitempty"`
}

func rotationPath(d datadir.Folder) string { return filepath.Join(string(d), "key.rotation") }

// BeginRotation writes key.rotation.
func BeginRotation(d datadir.Folder, old, key []byte, several bool) error {
	f := Rotation{Format: 1, Several: several}
	for _, w := range []struct {
		finger, box *string
		under, what []byte
	}{{&f.From, &f.New, old, key}, {&f.To, &f.Old, key, old}} {
		s, err := NewRing(w.under)
		if err != nil {
			return err
		}
		*w.finger = s.Fingerprints()[0]
		if *w.box, err = s.Seal("", "rotation", base64.StdEncoding.EncodeToString(w.what)); err != nil {
			return err
		}
	}
	data, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return err
	}
	return datadir.WriteFile(rotationPath(d), append(data, '\n'))
}

// readRotation reads key.rotation; nil = there is none.
func readRotation(d datadir.Folder) (*Rotation, error) {
	data, err := os.ReadFile(rotationPath(d))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var f Rotation
	if err := json.Unmarshal(data, &f); err != nil {
		return nil, fmt.Errorf("%s is damaged: %w", rotationPath(d), err)
	}
	if f.Format > 1 {
		return nil, fmt.Errorf("%s: format %d: %w", rotationPath(d), f.Format, datadir.ErrNewer)
	}
	return &f, nil
}

// RotatedKeys reads key.rotation with one of its two keys. Without such a file both are nil.
func RotatedKeys(d datadir.Folder, key []byte) (fresh, old []byte, err error) {
	f, err := readRotation(d)
	if err != nil || f == nil {
		return nil, nil, err
	}
	s, err := NewRing(key)
	if err != nil {
		return nil, nil, err
	}
	mine := s.Fingerprints()[0]
	box := f.New
	if mine == f.To {
		box = f.Old
	} else if mine != f.From {
		return nil, nil, fmt.Errorf("%w: the key of %s is being rotated, and either of the two will do", &WrongKey{Want: f.From + " or " + f.To, Have: []string{mine}}, d)
	}
	text, err := s.Open("", "rotation", box)
	if err != nil {
		return nil, nil, fmt.Errorf("%s is damaged: %w", rotationPath(d), err)
	}
	other, err := base64.StdEncoding.DecodeString(fmt.Sprint(text))
	if err != nil {
		return nil, nil, fmt.Errorf("%s is damaged: %w", rotationPath(d), err)
	}
	if mine == f.To {
		return key, other, nil
	}
	return other, key, nil
}

// rotationOf reads key.rotation with whichever key opens it.
func rotationOf(d datadir.Folder, keys [][]byte) (turn *Rotation, fresh, old []byte, err error) {
	turn, err = readRotation(d)
	if err != nil || turn == nil {
		return nil, nil, nil, err
	}
	for _, k := range keys {
		if fresh, old, err = RotatedKeys(d, k); err == nil {
			return turn, fresh, old, nil
		}
	}
	return nil, nil, nil, err // the last key's error; all are alike
}

// EndRotation removes key.rotation.
func EndRotation(d datadir.Folder) error {
	if err := os.Remove(rotationPath(d)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return datadir.SyncDir(string(d))
}

// FolderRing is the ring of a folder, and its rotation, nil = none is under way.
func FolderRing(d datadir.Folder, keys [][]byte) (*Ring, *Rotation, error) {
	turn, fresh, old, err := rotationOf(d, keys)
	if err != nil {
		return nil, nil, err
	}
	if turn != nil {
		keys = append([][]byte{fresh, old}, keys...)
	}
	var all [][]byte
	for _, k := range keys {
		if !slices.ContainsFunc(all, func(have []byte) bool { return bytes.Equal(have, k) }) {
			all = append(all, k)
		}
	}
	s, err := NewRing(all...)
	if err != nil || turn != nil && !turn.Several {
		return s, turn, err
	}
	s.First(checkedWith(d))
	return s, turn, nil
}

// KeysFor puts cluster keys into the order in which a data folder uses them, the one that seals first, and adds the one that
// key.rotation holds beside one of them. It refuses keys that do not open the folder.
func KeysFor(dir string, keys [][]byte) ([][]byte, error) {
	s, _, err := FolderRing(datadir.Folder(dir), keys)
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(checkFile(datadir.Folder(dir))); err == nil { // else there is nothing to open yet
		err = CheckFolder(datadir.Folder(dir), s)
		if err != nil {
			return nil, err
		}
	}
	return s.Raw(), nil
}
