// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package recording

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLoadRefusesWhatWouldFillTheMemory(t *testing.T) {
	for name, list := range map[string]string{
		"empty entries": strings.Repeat("{},", 200_000) + "{}",
		"null entries":  strings.Repeat("null,", 200_000) + "{}",
		"one body":      `{"status":200,"body":{"a\"":[` + strings.Repeat("{},", 1_200_000) + "{}]}}",
	} {
		file := filepath.Join(t.TempDir(), "recording.json")
		require.NoError(t, os.WriteFile(file, []byte(`{"format":1,"redfish":[`+list+"]}"), 0o600))
		_, err := Load(file)
		require.ErrorIs(t, err, errTooLarge, name)
	}
}

// A small recording stands for its share of a full one.
func TestAFullRecordingCanBeLoaded(t *testing.T) {
	const entry = `{"@odata.id":"/redfish/v1/Systems/1/LogServices/SEL/Entries/1","Id":"1","Name":"Log Entry","EntryType":"SEL",` +
		`"Created":"2026-01-01T00:00:00Z","Severity":"OK","Message":"The power supply {1, 2} is present.","SensorNumber":7}`
	for _, body := range []string{"{}", entry, `{"Members":[` + strings.Repeat(entry+",", 49) + entry + "]}"} {
		var r Recorder
		for i := range 20 {
			answered(t, &r, fmt.Sprint("/", i), "", body)
		}
		var text bytes.Buffer
		require.NoError(t, r.File(Origin{}, nil).Write(&text))

		m := &meter{from: &text}
		_, err := io.Copy(io.Discard, m)
		require.NoError(t, err)
		require.Less(t, m.memory*(maxRecorded/r.size), maxMemory)
		require.Less(t, m.entries*(maxRecorded/r.size), maxEntries)
	}
}
