// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rig

import (
	"bufio"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Disk is a small file system under a conductor's folder, in the mount namespace of this process.
type Disk struct {
	t     *testing.T
	dir   string
	image string
	Loop  bool // ext4 on a loop device, whose power can be cut; else it is in memory
}

// NewDisk mounts one at dir, which is empty; nil = that is not allowed here.
func NewDisk(t *testing.T, dir, size string) *Disk {
	t.Helper()
	if !Isolated() {
		return nil
	}
	d := &Disk{t: t, dir: dir, image: filepath.Join(t.TempDir(), "disk"), Loop: true}
	out, err := exec.Command("sh", "-c", "truncate -s "+size+" "+d.image+" && mkfs.ext4 -q -m 0 "+d.image+" && mount -o loop "+d.image+" "+dir).CombinedOutput()
	if err != nil {
		t.Logf("a disk in memory instead of ext4 on a loop device: %v %s", err, out)
		d.Loop = false
		if out, err := exec.Command("mount", "-t", "tmpfs", "-o", "size="+size, "none", dir).CombinedOutput(); err != nil {
			t.Logf("SKIPPED: disks of bounded size: %v %s", err, out)
			return nil
		}
	}
	t.Cleanup(func() { _ = exec.Command("umount", "-l", dir).Run() })
	return d
}

func (d *Disk) filler() string { return filepath.Join(d.dir, "filler") }

// Fill fills the disk until only leave bytes are free.
func (d *Disk) Fill(leave uint64) {
	d.t.Helper()
	f, err := os.Create(d.filler())
	if err != nil {
		d.t.Fatal(err)
	}
	defer f.Close()
	for at := int64(0); ; {
		var st syscall.Statfs_t
		if err := syscall.Statfs(d.dir, &st); err != nil {
			d.t.Fatal(err)
		}
		free := st.Bavail * uint64(st.Bsize)
		if free <= leave {
			return
		}
		step := max(int64(free-leave)/2, 4096)
		err := syscall.Fallocate(int(f.Fd()), 0, at, step)
		if errors.Is(err, syscall.ENOSPC) {
			return
		}
		if err != nil {
			d.t.Fatal(err)
		}
		at += step
	}
}

// Empty makes room again. It syncs the folder, or a power cut would bring the filler back.
func (d *Disk) Empty() {
	d.t.Helper()
	require.NoError(d.t, os.Remove(d.filler()))

	folder, err := os.Open(d.dir)
	require.NoError(d.t, err)
	defer folder.Close()
	require.NoError(d.t, folder.Sync())
}

// Freeze makes every write hang until thaw is called, which may happen more than once. A process of its own holds the freeze, so the disk
// thaws even if the test is killed.
func (d *Disk) Freeze() (thaw func()) {
	d.t.Helper()
	const script = `trap '' INT TERM HUP; mountpoint -q "$0" && fsfreeze -f "$0" || exit 1; echo frozen; read -r _; fsfreeze -u "$0"`
	holder := exec.Command("sh", "-c", script, d.dir)
	release, err := holder.StdinPipe()
	require.NoError(d.t, err)
	said, err := holder.StdoutPipe()
	require.NoError(d.t, err)
	require.NoError(d.t, holder.Start())
	thaw = sync.OnceFunc(func() { assert.NoError(d.t, errors.Join(release.Close(), holder.Wait()), "thawing %s", d.dir) })
	d.t.Cleanup(thaw)
	_, err = bufio.NewReader(said).ReadString('\n')
	require.NoError(d.t, err, "freezing %s", d.dir)
	return thaw
}

// Cut ends the file system as a loss of power does: what was not flushed is gone.
func (d *Disk) Cut() { CutPower(d.t, d.dir) }

// Again mounts it after a cut.
func (d *Disk) Again() {
	d.t.Helper()
	if out, err := exec.Command("sh", "-c", "umount "+d.dir+" && mount -o loop "+d.image+" "+d.dir).CombinedOutput(); err != nil {
		d.t.Fatalf("mounting %s again: %v %s", d.dir, err, out)
	}
}

// CutPower does the same to the ext4 file system that holds a folder.
func CutPower(t *testing.T, dir string) {
	t.Helper()
	f, err := os.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	const shutdown, noLogFlush = 0x8004587d, uint32(2)
	flags := noLogFlush
	if _, _, e := syscall.Syscall(syscall.SYS_IOCTL, f.Fd(), shutdown, uintptr(unsafe.Pointer(&flags))); e != 0 {
		t.Fatalf("cutting %s off: %v", dir, e)
	}
}
