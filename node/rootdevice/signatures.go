// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import (
	"bufio"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Signature is what lsblk finds on a disk, in rising order; 0 = it has not listed the disk.
type Signature uint8

// The signatures.
const (
	Blank     Signature = iota + 1 // no partition, file system or volume; data without a header cannot be seen
	Formatted                      // it has one of them, and nothing that firmware could boot
	MayBoot                        // it may have a boot loader that lsblk does not show
	Bootable                       // it has a partition that firmware boots from, or a config drive
)

// Signatures holds those of a machine's devices by name; nil = the agent cannot show them.
type Signatures map[string]Signature

// bootPartitions are the partition types of EFI in GPT and MBR, of GRUB's BIOS stage, and of PReP.
var bootPartitions = []string{
	"c12a7328-f81f-11d2-ba4b-00a0c93ec93b", "0xef", "21686148-6449-6e6f-744e-656564454649",
	"9e1a2d38-c612-4316-aa26-8b49521e5a8b",
}

var lsblkPair = regexp.MustCompile(`(\S+?)="([^"]*)"`)

// ReadSignatures reads the output of "lsblk --all --output-all --pairs", which lists each device after its parent.
func ReadSignatures(lsblk io.Reader) Signatures {
	const mostDevices = 1 << 16
	found := Signatures{}
	lines := bufio.NewScanner(lsblk)
	for len(found) < mostDevices && lines.Scan() {
		row := map[string]string{}
		for _, pair := range lsblkPair.FindAllStringSubmatch(lines.Text(), -1) {
			row[pair[1]] = pair[2]
		}
		if _, complete := row["PKNAME"]; complete {
			found.add(row)
		}
	}

	if lines.Err() != nil || len(found) == 0 || len(found) >= mostDevices { // an unread line may be a partition
		return nil
	}
	return found
}

func (s Signatures) add(row map[string]string) {
	raise := func(name string, to Signature) { s["/dev/"+name] = max(s["/dev/"+name], to) }

	raise(row["KNAME"], Blank)
	if row["FSTYPE"] != "" {
		raise(row["KNAME"], Formatted)
	}
	// A multipath device may have a partition table without devices for its partitions.
	if row["TYPE"] == "mpath" && row["PTTYPE"] != "" {
		raise(row["KNAME"], MayBoot)
	}
	if row["PKNAME"] == "" {
		return
	}

	raise(row["PKNAME"], Formatted)
	if hidesLoader(row) {
		raise(row["PKNAME"], MayBoot)
	}
	active := row["PARTFLAGS"] == "0x80"
	if active || slices.Contains(bootPartitions, row["PARTTYPE"]) || strings.EqualFold(row["LABEL"], "config-2") {
		raise(row["PKNAME"], Bootable)
	}
}

// hidesLoader reports whether a device leaves open that its parent boots. GRUB needs no mark in an MBR, and the boot partition of a
// multipath device or an array is not listed under its disks.
func hidesLoader(row map[string]string) bool {
	if row["TYPE"] != "part" {
		return row["TYPE"] != "lvm" && row["TYPE"] != "crypt"
	}

	const legacyBoot = 1 << 2 // the GPT attribute by which SYSLINUX finds its partition
	flags, _ := strconv.ParseUint(row["PARTFLAGS"], 0, 64)
	inGPT := strings.Contains(row["PARTTYPE"], "-")
	return !inGPT || flags&legacyBoot != 0
}
