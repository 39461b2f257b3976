// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"bufio"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// disk is a small file system under a conductor's folder, in the mount namespace of this process.
type disk struct {
	t     *testing.T
	dir   string
	image string
	loop  bool // ext4 on a loop device, whose power can be cut; else it is in memory
}

// newDisk mounts one at dir, which is empty; nil = that is not allowed here.
func newDisk(t *testing.T, dir, size string) *disk {
	t.Helper()
	if os.Getenv(netVariable) == "" {
		return nil
	}
	d := &disk{t: t, dir: dir, image: filepath.Join(t.TempDir(), "disk"), loop: true}
	out, err := exec.Command("sh", "-c", "truncate -s "+size+" "+d.image+" && mkfs.ext4 -q -m 0 "+d.image+" && mount -o loop "+d.image+" "+dir).CombinedOutput()
	if err != nil {
		t.Logf("a disk in memory instead of ext4 on a loop device: %v %s", err, out)
		d.loop = false
		if out, err := exec.Command("mount", "-t", "tmpfs", "-o", "size="+size, "none", dir).CombinedOutput(); err != nil {
			t.Logf("SKIPPED: disks of bounded size: %v %s", err, out)
			return nil
		}
	}
	t.Cleanup(func() { _ = exec.Command("umount", "-l", dir).Run() })
	return d
}

func (d *disk) filler() string { return filepath.Join(d.dir, "filler") }

// fill fills the disk until only leave bytes are free.
func (d *disk) fill(leave uint64) {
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

// empty makes room again.
func (d *disk) empty() {
	d.t.Helper()
	if err := os.Remove(d.filler()); err != nil {
		d.t.Fatal(err)
	}
}

// freeze makes every write hang until thaw is called, which may happen more than once. A process of its own holds the freeze, so the disk
// thaws even if the test is killed.
func (d *disk) freeze() (thaw func()) {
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

// cut ends the file system as a loss of power does: what was not flushed is gone.
func (d *disk) cut() { cut(d.t, d.dir) }

// again mounts it after a cut.
func (d *disk) again() {
	d.t.Helper()
	if out, err := exec.Command("sh", "-c", "umount "+d.dir+" && mount -o loop "+d.image+" "+d.dir).CombinedOutput(); err != nil {
		d.t.Fatalf("mounting %s again: %v %s", d.dir, err, out)
	}
}
