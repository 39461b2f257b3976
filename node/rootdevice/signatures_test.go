// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLsblkShowsWhichDisksAreEmpty(t *testing.T) { // D3
	const lsblk = `FSTYPE="" FSUSE%="" KNAME="sda" MAJ:MIN="8:0" MODEL="A B" PKNAME="" PTTYPE="" TYPE="disk"
FSTYPE="LVM2_member" KNAME="sdb" PKNAME="" TYPE="disk"
FSTYPE="" KNAME="sdc" PKNAME="" PTTYPE="gpt" TYPE="disk"
FSTYPE="" KNAME="sdc1" LABEL="\x22 PKNAME=\x22sda" PKNAME="sdc" TYPE="part"
FSTYPE="" KNAME="nvme0n1" PKNAME="" PTTYPE="gpt" TYPE="disk"
FSTYPE="vfat" KNAME="nvme0n1p1" PARTTYPE="c12a7328-f81f-11d2-ba4b-00a0c93ec93b" PKNAME="nvme0n1" TYPE="part"
FSTYPE="" KNAME="dm-0" PKNAME="sdd" PTTYPE="gpt" TYPE="mpath"
`
	require.Subset(t, ReadSignatures(strings.NewReader(lsblk)), Signatures{
		"/dev/sda": Blank, "/dev/sdb": Formatted, "/dev/sdc": MayBoot, "/dev/nvme0n1": Bootable, "/dev/dm-0": MayBoot,
	})
	require.Nil(t, ReadSignatures(strings.NewReader(`KNAME="sda" TYPE="disk"`)), "no partition could be seen")
	require.Nil(t, ReadSignatures(strings.NewReader(lsblk+strings.Repeat("x", 1<<17))))
}

func TestOnlySomeLayoutsRuleOutASystem(t *testing.T) {
	const inGPT = `TYPE="part" PARTTYPE="0fc63daf-8483-4772-8e79-3d69d8477de4"`
	for child, want := range map[string]Signature{
		inGPT:                         Formatted,
		`TYPE="lvm"`:                  Formatted,
		inGPT + ` PARTFLAGS="0x4"`:    MayBoot,
		`TYPE="part" PARTTYPE="0x83"`: MayBoot,
		`TYPE="part" PARTTYPE=""`:     MayBoot,
		`TYPE="mpath"`:                MayBoot,
		`TYPE="raid1"`:                MayBoot,
	} {
		found := ReadSignatures(strings.NewReader(`KNAME="child" PKNAME="sda" ` + child))
		require.Equal(t, want, found["/dev/sda"], child)
	}
}
