// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/persistence/seal"
)

// warnOfKeys says what else to keep, unless the conductor's key file has all the keys of a backup now (L3).
func warnOfKeys(c *cobra.Command, from *client.Client, needed []string) {
	status, err := from.KeyStatus(c.Context())
	if err != nil {
		fmt.Fprintf(c.ErrOrStderr(), "Warning: the key file was not checked (%s): %s.\n", ui.Plain(err.Error()), verifyAdvice)
		return
	}
	for _, warning := range keyWarnings(needed, status) {
		fmt.Fprintf(c.ErrOrStderr(), "Warning: %s.\n", ui.Plain(warning))
	}
}

const verifyAdvice = `try your copy of the key with "ferrite verify FILE --cluster-key-file KEY"`

// keyWarnings has a sentence for each needed key that the key file lacks.
func keyWarnings(needed []string, status client.KeyStatus) (warnings []string) {
	for _, key := range needed {
		lacks := cmp.Or(status.KeyFile, "the key file") + " lacks the key with fingerprint " + key
		place, known := status.KeyPlaces[key]
		switch {
		case !known:
			warnings = append(warnings, lacks+", and the conductor knows no file that has it: keep your own copy, and "+verifyAdvice)
		case place != status.KeyFile:
			warnings = append(warnings, lacks+": keep "+place+" too")
		}
	}
	return warnings
}

// warnOfInactiveKey warns if a restore has activated a key that only decrypted at the time of the backup, which names
// its active key first. The key may have been dropped since, because it had leaked.
func warnOfInactiveKey(c *cobra.Command, key []byte, ofBackup []string) {
	used := fingerprint(key)
	if slices.Index(ofBackup, used) <= 0 {
		return
	}
	fmt.Fprintf(c.ErrOrStderr(), "Warning: the folder uses the first key that was given, %s, but %s was active in the backup. "+
		"If %[1]s is an old key, its sessions would work again: put %[2]s first in the key file of every conductor, "+
		"and restore into an empty folder again.\n", used, ui.Plain(ofBackup[0]))
}

// fingerprint names a key that has been parsed, which cannot fail.
func fingerprint(key []byte) string {
	name, _ := seal.Fingerprint(key)
	return name
}

// wantedKeys returns the fingerprints that an error asks for.
func wantedKeys(err error) []string {
	var wrong *seal.WrongKey
	if !errors.As(err, &wrong) {
		return nil
	}
	return strings.Split(wrong.Want, " and ")
}

// oldKeyHint names the file in which a rotation has left a wanted key that was not given, if there is one.
func oldKeyHint(keyFiles []string, given [][]byte, wanted []string) string {
	for _, name := range wanted {
		if slices.ContainsFunc(given, func(key []byte) bool { return fingerprint(key) == name }) {
			continue
		}

		for _, file := range keyFiles {
			old := file + ".old-" + name
			if _, err := os.Stat(old); err == nil {
				return fmt.Sprintf("; a key is missing, and it is in %s: pass that with --cluster-key-file too", old)
			}
		}
	}
	return ""
}
