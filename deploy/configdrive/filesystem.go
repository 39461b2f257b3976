// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package configdrive

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
)

// signature is a fixed sequence of bytes by which a format is known.
type signature struct {
	name  string
	at    int
	magic string
}

func (s signature) matches(data []byte) bool {
	return len(data) > s.at && bytes.HasPrefix(data[s.at:], []byte(s.magic))
}

// isoVolume is where ISO 9660 has its primary volume descriptor.
const isoVolume = 16 * sector

// fileSystem says how a file system is known, and where it has its label.
type fileSystem struct {
	signature
	labelAt, labelSize int // 0 = the label is not read
}

// fileSystems are those that an agent can mount. cloud-init reads only ISO 9660 and FAT, but an image may have a reader of its own.
var fileSystems = []fileSystem{
	{signature{"ISO 9660", isoVolume, "\x01CD001"}, isoVolume + 40, 32},
	{signature{"FAT", 54, "FAT"}, 43, 11},
	{signature{"FAT", 82, "FAT32"}, 71, 11},
	{signature{"ext", 1080, "\x53\xef"}, 1144, 16},
	{signature{"XFS", 0, "XFSB"}, 108, 12},
	{signature{"UDF", isoVolume + 1, "BEA01"}, 0, 0},
	{signature{"exFAT", 3, "EXFAT   "}, 0, 0},
	{signature{"NTFS", 3, "NTFS    "}, 0, 0},
	{signature{"Btrfs", 65600, "_BHRfS_M"}, 0, 0},
	{signature{"SquashFS", 0, "hsqs"}, 0, 0},
}

// otherFormats are what people mistake for a config drive.
var otherFormats = []signature{
	{"a ZIP archive or an office document", 0, "PK\x03\x04"},
	{"a tar archive", 257, "ustar"},
	{"compressed with xz", 0, "\xfd7zXZ"},
	{"compressed with bzip2", 0, "BZh"},
	{"compressed with zstd", 0, "\x28\xb5\x2f\xfd"},
	{"a qcow2 image", 0, "QFI\xfb"},
	{"a disk image with a partition table", 510, "\x55\xaa"},
	{"UTF-16 without a byte-order mark", 0, "#\x00"},
	{"UTF-16 without a byte-order mark", 0, "\x00#"},
	{"UTF-16 without a byte-order mark", 0, "{\x00"},
	{"UTF-16 without a byte-order mark", 0, "\x00{"},
}

// fileSystemOf returns the file system of an image, or nil.
func fileSystemOf(data []byte) *fileSystem {
	if !isBinary(data) { // a text may have "FAT" anywhere
		return nil
	}
	if i := slices.IndexFunc(fileSystems, func(fs fileSystem) bool { return fs.matches(data) }); i >= 0 {
		return &fileSystems[i]
	}
	return nil
}

// check refuses an image that was cut short, and warns of a label under which no instance looks for its drive.
func (fs *fileSystem) check(data []byte) (warnings []string, err error) {
	if size := fs.size(data); size >= int64(len(data))+sector { // some programs do not pad the last sector
		return nil, fmt.Errorf("the %s image is cut short: it has %d of %d bytes", fs.name, len(data), size)
	}
	if fs.labelSize == 0 || len(data) < fs.labelAt+fs.labelSize {
		return nil, nil
	}
	found := strings.TrimRight(string(data[fs.labelAt:fs.labelAt+fs.labelSize]), " \x00")
	if !strings.EqualFold(found, label) && !strings.EqualFold(found, "cidata") {
		warnings = append(warnings, fmt.Sprintf("the %s image has the label %q, but cloud-init looks for %q or \"cidata\"", fs.name, found, label))
	}
	return warnings, nil
}

// size returns the size in bytes that an ISO 9660 image claims, and 0 for other file systems.
func (fs *fileSystem) size(data []byte) int64 {
	if fs.at != isoVolume {
		return 0
	}
	if len(data) < isoVolume+sector {
		return isoVolume + 2*sector // with the descriptor that ends the list
	}
	blocks, blockSize := binary.LittleEndian.Uint32(data[isoVolume+80:]), binary.LittleEndian.Uint16(data[isoVolume+128:])
	return int64(blocks) * int64(blockSize)
}
