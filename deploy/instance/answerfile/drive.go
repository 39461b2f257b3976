// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package answerfile

import (
	"encoding/binary"
	"fmt"
	"io"
	"regexp"
	"slices"
)

// The drive has a partition table and one FAT16 file system, with one sector in each cluster. It is not made by the library of the other
// images, which writes the time into a file on the disk: a BMC may read each range from another conductor, and the answers are secret.
const (
	// DriveSize is the size of every drive in bytes.
	DriveSize = 4 << 20

	sector      = 512
	firstSector = 64 // of the partition
	sectors     = DriveSize/sector - firstSector
	fatSectors  = 32
	rootEntries = 512
	entrySize   = 32

	fatOffset  = (firstSector + 1) * sector
	rootOffset = fatOffset + 2*fatSectors*sector
	dataOffset = rootOffset + rootEntries*entrySize

	firstCluster = 2
	firstDay     = 1<<5 | 1 // 1 January 1980
)

// NoCloudFile is the name of cloud-init's user data, which Ubuntu's installer reads.
const NoCloudFile = "user-data"

var fileName = regexp.MustCompile(`^[A-Za-z0-9][\w.-]{0,62}$`)

// CheckName refuses a name that a file on the drive cannot have.
func CheckName(name string) error {
	if !fileName.MatchString(name) {
		return fmt.Errorf(`the answer file's name is %.80q: wanted up to 63 letters, digits, ".", "-" and "_", like ks.cfg or autounattend.xml`, name)
	}
	return nil
}

// Drive returns the image of a drive with one file, or with none if the content is nil. Its label is the one that the file's reader looks
// for: CIDATA for cloud-init, which also needs a file meta-data, and otherwise Anaconda's OEMDRV.
func Drive(name string, content []byte) (*io.SectionReader, error) {
	if len(content) > DriveSize-dataOffset {
		return nil, fmt.Errorf("the answer file has %d bytes with its URLs: wanted at most %d", len(content), DriveSize-dataOffset)
	}
	label := "OEMDRV     "
	if name == NoCloudFile {
		label = "CIDATA     "
	}
	image := make([]byte, dataOffset, dataOffset+len(content))
	writeBootSectors(image, label)
	fat, root := []uint16{0xfff8, 0xffff}, entry(label, 0x08, 0)
	if content != nil {
		root = append(root, fileEntries(name, "ANSWER~1   ", len(content))...)
		for left := len(content); left > 0; left -= sector {
			fat = append(fat, uint16(len(fat)+1))
		}
		fat[len(fat)-1] = 0xffff
	}
	if content != nil && name == NoCloudFile {
		root = append(root, fileEntries("meta-data", "META-D~1   ", 0)...)
	}
	for i, next := range fat {
		binary.LittleEndian.PutUint16(image[fatOffset+2*i:], next)
		binary.LittleEndian.PutUint16(image[fatOffset+fatSectors*sector+2*i:], next)
	}
	copy(image[rootOffset:], root)
	return io.NewSectionReader(zeroPadded(append(image, content...)), 0, DriveSize), nil
}

func writeBootSectors(image []byte, label string) {
	const signature, serial = "\x55\xaa", 0x46455252
	le := binary.LittleEndian
	copy(image, "\xcd\x18") // a BIOS that boots this drive goes on to the next device
	le.PutUint32(image[440:], serial)
	partition := le.AppendUint32(le.AppendUint32([]byte("\x00\xfe\xff\xff\x0e\xfe\xff\xff"), firstSector), sectors)
	copy(image[446:], partition)
	copy(image[sector-2:], signature)

	boot := image[firstSector*sector:]
	copy(boot, "\xeb\x3c\x90MSWIN4.1")
	for offset, value := range map[int]uint16{11: sector, 14: 1, 17: rootEntries, 19: sectors, 22: fatSectors, 24: 32, 26: 64, 28: firstSector} {
		le.PutUint16(boot[offset:], value)
	}
	boot[13], boot[16], boot[21], boot[36], boot[38] = 1, 2, 0xf8, 0x80, 0x29 // sectors in a cluster, FATs, medium, drive, "a label follows"
	le.PutUint32(boot[39:], serial)
	copy(boot[43:], label+"FAT16   \xcd\x18")
	copy(boot[sector-2:], signature)
}

// entry returns an entry of the root folder. Only one file has content, so it begins at the first cluster.
func entry(shortName string, attributes byte, size int) []byte {
	e := make([]byte, entrySize)
	copy(e, shortName)
	e[11] = attributes
	binary.LittleEndian.PutUint16(e[24:], firstDay)
	if size > 0 {
		binary.LittleEndian.PutUint16(e[26:], firstCluster)
		binary.LittleEndian.PutUint32(e[28:], uint32(size))
	}
	return e
}

// fileEntries returns the entries of a long name, the last part first, and then that of the file.
func fileEntries(name, shortName string, size int) []byte {
	var sum byte
	for i := range len(shortName) {
		sum = sum<<7 + sum>>1 + shortName[i]
	}
	places := []int{1, 3, 5, 7, 9, 14, 16, 18, 20, 22, 24, 28, 30}
	entries := entry(shortName, 0x20, size)
	for from := 0; from < len(name); from += len(places) {
		e := make([]byte, entrySize)
		e[0], e[11], e[13] = byte(from/len(places)+1), 0x0f, sum
		for k, place := range places {
			if from+k < len(name) {
				e[place] = name[from+k]
			} else if from+k > len(name) {
				e[place], e[place+1] = 0xff, 0xff
			}
		}
		entries = slices.Concat(e, entries)
	}
	entries[0] |= 0x40
	return entries
}

// zeroPadded is followed by zeros without end.
type zeroPadded []byte

func (z zeroPadded) ReadAt(p []byte, offset int64) (int, error) {
	clear(p[copy(p, z[min(offset, int64(len(z))):]):])
	return len(p), nil
}
