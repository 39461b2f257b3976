// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/ui"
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
	if status.KeyPlaces == nil {
		return olderKeyWarnings(status)
	}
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

// olderKeyWarnings is for a conductor of 0.5.0 or before. A lone one writes its new key only when the rotation ends.
func olderKeyWarnings(status client.KeyStatus) []string {
	if status.Rotating == "" || len(status.Members) > 0 {
		return nil
	}
	return []string{"the key with fingerprint " + status.Key + " may be only in the data folder: " +
		"keep that folder until the rotation has ended, and then take another backup"}
}
