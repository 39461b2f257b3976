// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"ferrite/internal/text/redact"
)

// TestSecretsOfASettingsFileAreKnown: whatever its form, and whether it is valid or not.
func TestSecretsOfASettingsFileAreKnown(t *testing.T) {
	for what, text := range map[string]string{
		"YAML": "nova:\n  password: 'abra kadabra'\n", "with a byte-order mark": "\uFEFFnova.password: abra kadabra\n",
		"INI": "[nova]\npassword = abra kadabra\n", "not valid": "[\npassword=abra kadabra\n",
		"in capitals": "NOVA:\n  PASSWORD: abra kadabra\n", "application credential": "[nova]\napplication_credential_secret = abra kadabra\n",
	} {
		file := filepath.Join(t.TempDir(), "f")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		r := redact.New()
		learnSettings(r, []string{"serve", "--config", file})
		if got := r.Text("it said abra kadabra to me"); strings.Contains(got, "kadabra") {
			t.Errorf("%s: %s", what, got)
		}
	}
}
