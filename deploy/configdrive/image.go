// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package configdrive

import (
	"bytes"
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"

	"github.com/diskfs/go-diskfs/backend/file"
	"github.com/diskfs/go-diskfs/filesystem/iso9660"
)

const (
	label  = "config-2" // by which cloud-init and Ignition find it
	sector = 2048
)

// versions are the folders that readers look into, old ones and new ones.
var versions = []string{"2012-08-10", "latest"}

// sparseFile is a new file that skips writes of zeros. The library pads a file that ends at a sector's edge with one more sector,
// which would erase the Joliet root directory behind the last file.
type sparseFile struct{ *os.File }

func (f sparseFile) WriteAt(p []byte, offset int64) (int, error) {
	if len(bytes.TrimLeft(p, "\x00")) == 0 {
		return len(p), nil
	}
	return f.File.WriteAt(p, offset)
}

// image writes an ISO 9660 image. The library reads its files from a folder.
func image(files map[string][]byte) (iso []byte, err error) {
	dir, err := os.MkdirTemp("", "ferrite-configdrive-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	tree := filepath.Join(dir, "tree")
	for _, v := range versions {
		folder := filepath.Join(tree, "openstack", v)
		if err := os.MkdirAll(folder, 0o755); err != nil { // modes are those on the drive; dir is closed to others
			return nil, err
		}
		for name, text := range files {
			if err := os.WriteFile(filepath.Join(folder, name), text, 0o644); err != nil {
				return nil, err
			}
		}
	}
	out, err := os.Create(filepath.Join(dir, "iso"))
	if err != nil {
		return nil, err
	}
	defer out.Close()
	fs, err := iso9660.Create(file.New(sparseFile{out}, false), 0, 0, sector, tree)
	if err != nil {
		return nil, err
	}
	if err := fs.Finalize(iso9660.FinalizeOptions{RockRidge: true, Joliet: true, VolumeIdentifier: label}); err != nil {
		return nil, err
	}
	if iso, err = os.ReadFile(out.Name()); err != nil {
		return nil, err
	}
	const volume, sectors = 16 * sector, 80 // the primary descriptor, and where it has the size
	if len(iso) < volume+sector {
		return nil, errors.New("it has no volume descriptor")
	}
	size := int(binary.LittleEndian.Uint32(iso[volume+sectors:])) * sector
	if size < volume+sector {
		return nil, errors.New("it has no size")
	}
	if len(iso) < size { // the end of the last file was not filled up
		iso = append(iso, make([]byte, size-len(iso))...)
	}
	iso = iso[:size]
	return iso, relink(iso)
}
