// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package clusterkey

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"ferrite/internal/text/textfile"
	"ferrite/persistence/datadir"
	"ferrite/persistence/seal"
)

// Size is the length of a cluster key in bytes.
const Size = 32

// New makes a cluster key, as text for a --cluster-key-file.
func New() string {
	b := make([]byte, Size)
	_, _ = rand.Read(b) // never fails (crypto/rand)
	return base64.StdEncoding.EncodeToString(b)
}

// Parse reads the text of a key file.
func Parse(text string) ([]byte, error) {
	b, err := base64.StdEncoding.DecodeString(strings.TrimSpace(text))
	if err != nil {
		return nil, fmt.Errorf("wanted %d bytes in base64, as \"ferrite cluster key\" prints: %w", Size, err)
	}
	if len(b) != Size {
		return nil, fmt.Errorf("wanted %d bytes in base64, found %d bytes: make one with \"ferrite cluster key\"", Size, len(b))
	}
	return b, nil
}

// readOne reads a key file.
func readOne(file string) ([]byte, error) {
	text, err := textfile.Read(file)
	if err != nil {
		return nil, fmt.Errorf("cluster key: %w", err)
	}
	key, err := Parse(string(text))
	if err != nil {
		return nil, fmt.Errorf("cluster key file %s: %w", file, err)
	}
	return key, nil
}

// maxKeys is how many keys a file may hold: all their ids are gossiped.
const maxKeys = 4

// ReadAll reads a key file that may hold several keys, each on a line of its own; empty lines, and those that begin with #, are
// skipped. A repeated key counts once, at its first place.
func ReadAll(file string) ([][]byte, error) {
	text, err := textfile.Read(file)
	if err != nil {
		return nil, fmt.Errorf("cluster key: %w", err)
	}
	var keys [][]byte
	number := 0
	for line := range strings.Lines(string(text)) {
		number++
		if noKey(line) {
			continue
		}
		key, err := Parse(line)
		if err != nil {
			return nil, fmt.Errorf("cluster key file %s, line %d: %w", file, number, err)
		}
		if !contains(keys, key) {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 || len(keys) > maxKeys {
		return nil, fmt.Errorf("cluster key file %s: found %d keys, wanted 1 to %d, each on a line of its own, as \"ferrite cluster key\" prints it", file, len(keys), maxKeys)
	}
	return keys, nil
}

// noKey reports that a line of a key file holds no key.
func noKey(line string) bool {
	line = strings.TrimSpace(line)
	return line == "" || strings.HasPrefix(line, "#")
}

// CheckFolder reports why OfFolder would fail to read the key of a data folder. It creates nothing.
func CheckFolder(dir string) error {
	_, err := inFolder(dir)
	return err
}

// inFolder reads cluster.key in the data folder; no keys and no error = the folder is new.
func inFolder(dir string) ([][]byte, error) {
	file := filepath.Join(dir, "cluster.key")
	keys, err := ReadAll(file)
	if !errors.Is(err, fs.ErrNotExist) {
		return keys, err
	}
	entries, _ := os.ReadDir(dir) // a missing folder is a new one
	for _, e := range entries {
		if e.IsDir() && e.Name() != "lost+found" { // the root of a file system of its own
			return nil, fmt.Errorf("%s is missing, but the folder holds data encrypted with it: give the key by --cluster-key-file", file)
		}
	}
	return nil, nil
}

// OfFolder reads cluster.key in the data folder, or makes it (0600) at the first start. Without it the secrets in the
// folder cannot be opened again, so a folder that has data but no key is refused.
func OfFolder(dir string) ([][]byte, error) {
	file := filepath.Join(dir, "cluster.key")
	if keys, err := inFolder(dir); keys != nil || err != nil {
		return keys, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("data folder: %w", err)
	}
	text := New()
	if err := writeKey(file, text); err != nil {
		return nil, fmt.Errorf("cluster key: %w", err)
	}
	key, err := Parse(text)
	return [][]byte{key}, err
}

// RenewIn returns a function that writes the key file anew if the next start could no longer read the first of the keys in use from it,
// and that returns the damage. The damaged file is kept beside it. It is nil unless the file is in the data folder: the operator
// keeps any other.
func (k *Keeper) RenewIn(dataDir string) func(keys [][]byte) (damage, err error) {
	if rel, err := filepath.Rel(dataDir, k.file); err != nil || k.file == "" || !filepath.IsLocal(rel) {
		return nil
	}
	return func(keys [][]byte) (damage, err error) { return renew(k.file, keys) }
}

func renew(file string, keys [][]byte) (damage, err error) {
	found, damage := ReadAll(file)
	switch {
	case damage != nil && datadir.Remedy(damage) != "" && !errors.Is(damage, syscall.EIO):
		return nil, damage
	case damage == nil && contains(found, keys[0]):
		return nil, nil
	case damage == nil:
		damage = datadir.Damaged(file, "it does not hold the key in use")
	}
	var text string
	for _, key := range keys {
		text += base64.StdEncoding.EncodeToString(key) + "\n"
	}
	_ = os.Remove(file + ".damaged")
	_ = os.Link(file, file+".damaged") // it may be gone
	return damage, datadir.WriteFile(file, []byte(text))
}

// writeKey creates the file and syncs it before anything is sealed with the key. A partly written file is removed.
func writeKey(file, text string) error {
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text + "\n")
	err = errors.Join(err, f.Sync(), f.Close())
	if err == nil {
		err = datadir.SyncDir(filepath.Dir(file))
	}
	if err != nil {
		return errors.Join(err, os.Remove(file))
	}
	return nil
}

// oldSuffix and a fingerprint follow the name of the key file in that of a dropped key's file.
const oldSuffix = ".old-"

// holds reports whether a file can be read and has this key.
func holds(file string, key []byte) bool {
	keys, _ := ReadAll(file)
	return contains(keys, key)
}

func contains(keys [][]byte, key []byte) bool {
	return slices.ContainsFunc(keys, func(k []byte) bool { return bytes.Equal(k, key) })
}

// addKey appends a key to the file, unless it is there.
func addKey(file string, key []byte) error {
	keys, err := ReadAll(file)
	if err != nil || contains(keys, key) {
		return err
	}
	if len(keys) == maxKeys {
		return fmt.Errorf("it holds %d keys already, and may have no more", maxKeys)
	}

	text, err := textfile.Read(file)
	if err != nil {
		return err
	}
	return replaceFile(file, strings.TrimRight(string(text), "\n")+"\n"+base64.StdEncoding.EncodeToString(key))
}

// rewriteKeys puts key first in the file and moves the key with fingerprint drop to a sibling file named after it. Other keys stay.
func rewriteKeys(file, drop string, key []byte) error {
	data, err := textfile.Read(file)
	if err != nil {
		return fmt.Errorf("cluster key: %w", err)
	}
	if _, err := ReadAll(file); err != nil {
		return err
	}
	text, dropped := base64.StdEncoding.EncodeToString(key)+"\n", []byte(nil)
	for line := range strings.Lines(string(data)) {
		if !noKey(line) {
			here, err := Parse(line)
			if err != nil {
				return err
			}
			finger, err := seal.Fingerprint(here)
			switch {
			case err != nil:
				return err
			case bytes.Equal(here, key):
				continue
			case finger == drop:
				dropped = here
				continue
			}
		}
		text += strings.TrimRight(line, "\n") + "\n"
	}
	if text == string(data) {
		return nil
	}
	if dropped != nil {
		if err := writeKey(file+oldSuffix+drop, base64.StdEncoding.EncodeToString(dropped)); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return replaceFile(file, text)
}

// replaceFile gives the key file this text, or leaves it as it is.
func replaceFile(file, text string) error {
	tmp := file + ".new"
	if err := os.Remove(tmp); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := writeKey(tmp, strings.TrimSuffix(text, "\n")); err != nil {
		return err
	}
	if err := os.Rename(tmp, file); err != nil {
		_ = os.Remove(tmp) // the next attempt removes it too
		return err
	}
	return datadir.SyncDir(filepath.Dir(file))
}
