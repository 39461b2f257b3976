// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// Claim is the lock on a data folder, held before the log is opened.
type Claim struct{ lock *os.File }

// Take locks a data folder. It refuses one that is newer, in use, incomplete or out of disk space, so that the conductor exits before its
// peers depend on it.
func Take(disk Disk) (*Claim, error) {
	if err := os.MkdirAll(disk.Dir, 0o700); err != nil {
		return nil, CannotOpen("data folder", disk.Dir, err)
	}
	lock, err := Lock(disk.Dir)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(Folder(disk.Dir).CheckWhole(), disk.Check()); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return &Claim{lock}, nil
}

// Release unlocks the folder, unless an opened log has taken over the lock.
func (c *Claim) Release() error {
	if c.lock == nil {
		return nil
	}
	err := c.lock.Close()
	c.lock = nil
	return err
}

// Use transfers the lock from Take to the caller that opens the log. Without a claim it takes a new lock.
func (c *Claim) Use(dir string) (*os.File, error) {
	if c == nil || c.lock == nil {
		return Lock(dir)
	}
	lock := c.lock
	c.lock = nil
	if err := Folder(dir).EnsureFormat(); err != nil { // not in Take: a start that is refused changes nothing
		return nil, errors.Join(err, lock.Close())
	}
	return lock, nil
}

// Lock locks the data folder until the file is closed or the process exits. It leaves the folder of a newer version untouched.
func Lock(dir string) (*os.File, error) {
	if err := Folder(dir).CheckFormat(); err != nil {
		return nil, err
	}
	path := filepath.Join(dir, "LOCK")
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, CannotOpen("lock", path, err)
	}
	err = unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	if errors.Is(err, unix.EWOULDBLOCK) {
		holder := whoHolds(f)
		_ = f.Close()
		return nil, fmt.Errorf("the data folder %s is in use by %s: stop it or choose another folder", dir, holder)
	}
	if err == nil {
		err = f.Truncate(0)
	}
	if err == nil {
		_, err = f.WriteAt([]byte(strconv.Itoa(os.Getpid())+"\n"), 0)
	}
	if err != nil {
		_ = f.Close()
		return nil, CannotOpen("lock", path, err)
	}
	return f, nil
}

// whoHolds names the process whose PID is in the lock file.
func whoHolds(f *os.File) string {
	buf := make([]byte, 32)
	n, _ := f.ReadAt(buf, 0)
	pid := strings.TrimSpace(string(buf[:n]))
	if _, err := strconv.Atoi(pid); err != nil {
		return "another process"
	}
	cmd, err := os.ReadFile("/proc/" + pid + "/cmdline")
	if err != nil || len(cmd) == 0 {
		return "process " + pid
	}
	line := strings.TrimSpace(strings.ReplaceAll(string(cmd), "\x00", " "))
	if len(line) > 120 {
		line = line[:120] + "…"
	}
	return fmt.Sprintf("process %s (%s)", pid, line)
}

// CheckIdle refuses a folder that a process holds, or that is of a newer version.
func (d Folder) CheckIdle() error {
	if err := d.CheckFormat(); err != nil {
		return err
	}
	f, err := os.Open(filepath.Join(string(d), "LOCK"))
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s is not a data folder of ferrite: there is no file LOCK in it", d)
	}
	if err != nil {
		return err
	}
	defer f.Close()
	if err := unix.Flock(int(f.Fd()), unix.LOCK_SH|unix.LOCK_NB); err != nil {
		return fmt.Errorf("the data folder %s is in use by %s: verify a backup of it instead, or stop it", d, whoHolds(f))
	}
	return nil
}
