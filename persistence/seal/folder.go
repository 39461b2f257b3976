// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package seal

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"ferrite/persistence/datadir"
)

const checkText = "ferrite key check"

func checkFile(d datadir.Folder) string { return filepath.Join(string(d), "key.check") }

// CheckFolder refuses a cluster key that is not the one that this folder was sealed with.
func CheckFolder(d datadir.Folder, s *Ring) error {
	data, err := os.ReadFile(checkFile(d))
	if errors.Is(err, fs.ErrNotExist) {
		return MarkFolder(d, s)
	}
	if err != nil {
		return fmt.Errorf("the check of the cluster key: %w", err)
	}
	v, err := s.Open("", "check", strings.TrimSpace(string(data)))
	if wrong := (*WrongKey)(nil); errors.As(err, &wrong) {
		return fmt.Errorf("%w: the data in %s needs the cluster key that it is encrypted with, as %s says", wrong, d, checkFile(d))
	}
	if err != nil || v != any(checkText) {
		return fmt.Errorf("%s is damaged: %w", checkFile(d), errors.Join(err, errDamagedCheck))
	}
	return nil
}

// MarkFolder makes the first key of a ring the one that the folder is sealed with.
func MarkFolder(d datadir.Folder, s *Ring) error {
	sealed, err := s.Seal("", "check", checkText)
	if err != nil {
		return err
	}
	return datadir.WriteFile(checkFile(d), []byte(sealed+"\n"))
}

// checkedWith is the fingerprint of the key that key.check is sealed with, "" = unknown.
func checkedWith(d datadir.Folder) string {
	data, err := os.ReadFile(checkFile(d))
	if err != nil {
		return "" // opening the folder reports the error
	}
	finger, _, _ := sealedWith(strings.TrimSpace(string(data)))
	return finger
}

// VerifyFolder verifies key.check with the given keys. Without keys the file only has to exist.
func VerifyFolder(d datadir.Folder, s *Ring) error {
	data, err := os.ReadFile(checkFile(d))
	if err != nil {
		return fmt.Errorf("the check of the cluster key: %w", err)
	}
	v, err := s.Open("", "check", strings.TrimSpace(string(data)))
	if err != nil || v != any(checkText) && v != any(hidden) {
		return fmt.Errorf("%s: %w", checkFile(d), errors.Join(err, errDamagedCheck))
	}
	return nil
}

var errDamagedCheck = errors.New("it does not hold the check of a cluster key")
