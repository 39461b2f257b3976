// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"ferrite/persistence/clusterversion"
)

// The formats of a data folder (L1). The file FORMAT holds the number that a reader needs, and not the one that its writer knows, so that
// an upgrade alone does not close the way back. A file that was lost or damaged is replaced by one with the first number, and raised
// again when the folder has been opened.
const (
	// firstFormat is everything that the table of stored things in docs/development/FORMATS.md lists, up to cluster version 2.
	firstFormat = 1
	// NewestFormat is the newest format that this version opens.
	NewestFormat = int(clusterversion.Newest) - 1
)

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
		"to go back, see \"Go back\" in docs/guides/UPGRADE.md", e.Dir, e.Format, NewestFormat, ErrNewer)
}

// Unwrap returns ErrNewer.
func (*NewerFolder) Unwrap() error { return ErrNewer }

func (d Folder) formatPath() string { return filepath.Join(string(d), "FORMAT") }

// readFormat returns the folder's format, or 0 if the file is missing, as in the folders of releases before 0.4.0, or damaged. The numbers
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
	if found := d.readFormat(); found > NewestFormat {
		return &NewerFolder{Dir: string(d), Format: found}
	}
	return nil
}

// EnsureFormat is CheckFormat for the holder of the folder's lock. It also writes the file if that is missing or damaged.
func (d Folder) EnsureFormat() error {
	if d.readFormat() > 0 {
		return d.CheckFormat()
	}
	return d.writeFormat(firstFormat)
}

// FollowVersion gives the folder the format of a cluster version, so that an older release refuses it before it opens anything. The
// caller holds the folder's lock.
func (d Folder) FollowVersion(v clusterversion.Version) error {
	format := formatOf(v)
	if d.readFormat() >= format {
		return nil
	}
	return d.writeFormat(format)
}

// formatOf returns the format of a folder whose log has that cluster version. From version 3 on, each version has brought one.
func formatOf(v clusterversion.Version) int { return min(max(firstFormat, int(v)-1), NewestFormat) }

func (d Folder) writeFormat(format int) error {
	text, err := json.Marshal(formatFile{Format: format})
	if err != nil {
		return err
	}
	if err := WriteFile(d.formatPath(), fmt.Appendf(nil, "%s\n%s", text, SumText(text))); err != nil {
		return CannotOpen("format file", d.formatPath(), err)
	}
	return nil
}
