// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package configdrive

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
)

// isoImage is an ISO 9660 image from a client. Nothing in it is trusted.
type isoImage []byte

// isoRecord is the offset of a directory record that lies wholly in the image.
type isoRecord int

// Offsets in a directory record and in a volume descriptor.
const (
	recordPlace, recordSize, recordFlags, recordName = 2, 10, 25, 33
	volumeSectors, volumeRoot                        = 80, 156
)

// These bound the search, since records may point at each other. Nova makes about ten folders, each in one sector.
const (
	maxVolumes    = 8
	maxFolders    = 64
	maxFolderSize = 16 * sector
)

// volumes returns the offsets of the primary descriptor and of Joliet's. Each has folders of its own.
func (iso isoImage) volumes() (all []int) {
	for at := isoVolume; at+sector <= min(len(iso), isoVolume+maxVolumes*sector) && iso[at] != 0xff; at += sector {
		if iso[at] == 1 || iso[at] == 2 {
			all = append(all, at)
		}
	}
	return all
}

// networkFiles returns the records of openstack/*/network_data.json. cloud-init reads the newest dated folder that it knows, not "latest".
func (iso isoImage) networkFiles() (files []isoRecord) {
	for _, volume := range iso.volumes() {
		top := iso.find(isoRecord(volume+volumeRoot), "openstack")
		if top == 0 {
			continue
		}
		folders := iso.entries(top)
		if len(folders) > maxFolders {
			return nil
		}
		for _, folder := range folders {
			if file := iso.find(folder, parts["network_data"]); file != 0 && !iso.isFolder(file) {
				files = append(files, file)
			}
		}
	}
	return files
}

func (iso isoImage) isFolder(r isoRecord) bool { return iso[r+recordFlags]&2 != 0 }

// content returns the bytes of a file or folder; nil = they lie outside the image.
func (iso isoImage) content(r isoRecord) []byte {
	data, _ := part(iso, binary.LittleEndian.Uint32(iso[r+recordPlace:]), binary.LittleEndian.Uint32(iso[r+recordSize:]))
	return data
}

// entries returns the records in a folder, without those of itself and its parent.
func (iso isoImage) entries(folder isoRecord) (all []isoRecord) {
	size := len(iso.content(folder))
	if !iso.isFolder(folder) || size > maxFolderSize {
		return nil
	}
	start := int(binary.LittleEndian.Uint32(iso[folder+recordPlace:])) * sector
	for at := start; at < start+size; {
		length := int(iso[at])
		if length <= recordName || at+length > start+size { // the rest of a sector is padding
			at += sector - at%sector
			continue
		}
		if iso[at+recordName-1] > 1 || iso[at+recordName] > 1 {
			all = append(all, isoRecord(at))
		}
		at += length
	}
	return all
}

// find returns a folder's entry by its plain, Joliet or Rock Ridge name; 0 = there is none.
func (iso isoImage) find(folder isoRecord, name string) isoRecord {
	rockRidge := append([]byte{'N', 'M', byte(5 + len(name)), 1, 0}, name...)
	for _, r := range iso.entries(folder) {
		rest := iso[r+recordName : int(r)+int(iso[r])]
		plain := strings.ReplaceAll(string(rest[:min(len(rest), int(iso[r+recordName-1]))]), "\x00", "") // Joliet has two bytes for each letter
		if strings.EqualFold(strings.TrimSuffix(plain, ";1"), name) || bytes.Contains(rest, rockRidge) {
			return r
		}
	}
	return 0
}

// replace appends data to the image and points the files at it. Everything else keeps its bytes and its place.
func (iso isoImage) replace(files []isoRecord, data []byte) isoImage {
	sectorsOf := func(size int) int { return (size + sector - 1) / sector }
	place := sectorsOf(len(iso))
	end := place + sectorsOf(len(data))
	out := slices.Concat(iso, make([]byte, end*sector-len(iso)))
	copy(out[place*sector:], data)
	put := func(at, value int) { // the format has each number in both byte orders
		binary.LittleEndian.PutUint32(out[at:], uint32(value))
		binary.BigEndian.PutUint32(out[at+4:], uint32(value))
	}
	for _, f := range files {
		put(int(f)+recordPlace, place)
		put(int(f)+recordSize, len(data))
	}
	for _, volume := range iso.volumes() {
		put(volume+volumeSectors, end)
	}
	return out
}
