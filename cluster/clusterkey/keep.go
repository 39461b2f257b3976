// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package clusterkey

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"ferrite/persistence/seal"
)

// unkeptKey says that the key file lacks a key, and cannot be given it.
type unkeptKey struct {
	file, fingerprint string
	cause             error
	unreadable        bool // so it may well have the key
}

func (e *unkeptKey) Error() string {
	if e.unreadable {
		return fmt.Sprintf("%v; repair that file, and see that it has the key with fingerprint %s", e.cause, e.fingerprint)
	}
	return fmt.Sprintf("%s lacks the key with fingerprint %s (%v): add that key to it, or let the conductor write there",
		e.file, e.fingerprint, e.cause)
}

// fingerprint names a key that has been parsed, which cannot fail.
func fingerprint(key []byte) string {
	name, _ := seal.Fingerprint(key)
	return name
}

// Keep makes sure that our file has the new key of a rotation. If it cannot be written, the file that the operator has
// named for the rotation will do.
func (k *Keeper) Keep(key []byte) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.file == "" && !k.alone {
		return nil // the program that runs this conductor has given it both keys
	}

	err := addKey(k.file, key)
	switch {
	case err == nil:
		k.advice = ""
	case holds(k.source, key):
		k.advise(err, fmt.Sprintf(
			"start the conductor with --cluster-key-file %s from now on: the new key could not be written to %s",
			k.source, k.file))
	default:
		_, unread := ReadAll(k.file)
		return &unkeptKey{file: k.file, fingerprint: fingerprint(key), cause: err, unreadable: unread != nil}
	}
	return nil
}

// Drop removes a key that no longer seals anything from our file. If that cannot be written, the operator must do it.
func (k *Keeper) Drop(old, key []byte) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.file == "" {
		return
	}

	err := rewriteKeys(k.file, fingerprint(old), key)
	switch {
	case err == nil:
		k.advice = ""
	case k.advice == "": // otherwise Keep has just told the operator to use another file
		k.advise(err, fmt.Sprintf(
			"on this conductor, %s could not be written: make the key with fingerprint %s the first in it, and take out the one with %s",
			k.file, fingerprint(key), fingerprint(old)))
	}
}

// advise tells the operator what to do about a file that could not be written. The caller holds k.mu.
func (k *Keeper) advise(cause error, advice string) {
	if advice != k.advice {
		k.log.Warn("the cluster key file could not be written", "file", k.file, "error", cause, "next_step", advice)
	}
	k.advice = advice
}

// places maps fingerprints to the files that hold their keys now. It reads the files of dropped keys, the source of a
// rotation, and the key file, which it prefers.
func places(keyFile, source string) map[string]string {
	var files []string
	entries, _ := os.ReadDir(filepath.Dir(keyFile)) // what cannot be read keeps no key
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), filepath.Base(keyFile)+oldSuffix) {
			files = append(files, filepath.Join(filepath.Dir(keyFile), entry.Name()))
		}
	}

	found := map[string]string{}
	for _, file := range append(files, source, keyFile) {
		keys, _ := ReadAll(file)
		for _, key := range keys {
			found[fingerprint(key)] = file
		}
	}
	return found
}
