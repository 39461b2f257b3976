// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

// Format is the newest format of a data folder that this version opens (L1). Format 1 is everything that the table of stored things in
// docs/OPERATIONS.md lists, with any format of entries, records and backups up to those of release 0.3.0.
//
// The file FORMAT holds the number that a reader needs, and not the one that its writer knows, so that an upgrade alone does not close
// the way back. A later version raises it just before it first stores something that this one would misread, and sets it again at each
// start: a file that was lost or damaged is replaced by one with this number.
const Format = 1

// formatFile is the first line of the file FORMAT; the second is its checksum. Later versions may add fields, and keep this layout.
type formatFile struct {
	Format int `json:"format"`
}

// NewerFolder reports a data folder that only a later version can open. It wraps ErrNewer.
type NewerFolder struct {
	Dir    string
	Format int
}

func (e *NewerFolder) Error() string {
	return fmt.Sprintf("the data folder %s has format %d, wanted at most %d: it was %v. The folder is not damaged and was not changed; "+
		"to go back, see \"Go back\" in docs/OPERATIONS.md", e.Dir, e.Format, Format, ErrNewer)
}

// Unwrap returns ErrNewer.
func (*NewerFolder) Unwrap() error { return ErrNewer }

func (d Folder) formatPath() string { return filepath.Join(string(d), "FORMAT") }

// readFormat returns the folder's format, or 0 if the file is missing, as in all folders of earlier releases, or damaged. The numbers
// of entries and records still protect such a folder from an older reader.
func (d Folder) readFormat() int {
	data, err := os.ReadFile(d.formatPath())
	if err != nil {
		return 0
	}
	text, sum, _ := bytes.Cut(data, []byte("\n"))
	var file formatFile
	if string(sum) != SumText(text) || json.Unmarshal(text, &file) != nil {
		return 0
	}
	return file.Format
}

// CheckFormat refuses a folder of a later version with a *NewerFolder. It changes nothing, and precedes every other look into a folder.
func (d Folder) CheckFormat() error {
	if found := d.readFormat(); found > Format {
		return &NewerFolder{Dir: string(d), Format: found}
	}
	return nil
}

// EnsureFormat is CheckFormat for the holder of the folder's lock. It also writes the file if that is missing or damaged.
func (d Folder) EnsureFormat() error {
	if d.readFormat() > 0 {
		return d.CheckFormat()
	}
	text, err := json.Marshal(formatFile{Format: Format})
	if err != nil {
		return err
	}
	if err := WriteFile(d.formatPath(), fmt.Appendf(nil, "%s\n%s", text, SumText(text))); err != nil {
		return CannotOpen("format file", d.formatPath(), err)
	}
	return nil
}
