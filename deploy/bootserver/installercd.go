// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"context"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/deploy/boot"
	"ferrite/node"
)

const (
	// bootedBytes is how much of a CD must have been read before it counts as booted, or else a quarter of it. Firmware that only looks
	// for boot devices reads far less, and a boot loader reads more than this for its kernel.
	bootedBytes = 32 << 20
	// countLife is how long a conductor adds up the reads of one installation.
	countLife = time.Hour
)

// readCounts has the bytes that this conductor has served of the CDs which are not known to have booted.
type readCounts struct{ bySecret sync.Map }

func (c *readCounts) of(in installation) *atomic.Int64 {
	count, known := c.bySecret.LoadOrStore(in.Secret, new(atomic.Int64))
	if secret := in.Secret; !known {
		time.AfterFunc(countLife, func() { c.bySecret.Delete(secret) })
	}
	return count.(*atomic.Int64)
}

// PrepareInstaller makes sure that the CD of a node's installer can be served. After wait it returns image.ErrPending.
func (s *Server) PrepareInstaller(ctx context.Context, n *node.Node, wait time.Duration) error {
	cd, err := s.openInstallerCD(ctx, installationOf(n), s.URL, wait)
	if err != nil {
		return err
	}
	return cd.Close()
}

// openInstallerCD returns a vendor's ISO image, or one made of a kernel and an initrd. No BMC is sent to the source of an image, where
// the conductors could neither see its boot nor end it.
func (s *Server) openInstallerCD(ctx context.Context, in installation, base string, wait time.Duration) (io.ReadSeekCloser, error) {
	if in.ISO == "" {
		return s.openMadeISO(ctx, in.n, bootFiles{in.Kernel, in.Initrd}, in.params(base), wait)
	}
	f, err := boot.Open(in.ISO, s.Folders)
	if f.URL != "" {
		f, err = s.openCached(ctx, in.ISO, wait)
	}
	return f.Content, err
}

// serveCD serves a vendor's image until the installer has had its time to unmount it. A CD of our own ends as soon as the installer runs,
// because that is in memory by then.
func (h *installers) serveCD(q installerRequest) error {
	inMemory := q.ISO == "" && q.Stage.Reached(node.InstallRunning)
	if !q.n.InstallerMayRun() || inMemory {
		return errOver
	}
	cd, err := h.s.openInstallerCD(q.r.Context(), q.installation, q.base, cacheWait)
	if err != nil {
		return err
	}
	defer cd.Close()
	if !q.n.StartedForInstaller() || q.Stage.Reached(node.InstallBooted) { // a BMC may read all of it at the insertion
		q.send(cd)
		return nil
	}
	size, err := cd.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	q.send(&bootWatch{ReadSeeker: cd, count: h.reads.of(q.installation), limit: min(bootedBytes, size/4), booted: func() error {
		return h.report(q.r.Context(), q.installation, node.InstallerSign{Stage: node.InstallBooted, From: q.client})
	}})
	return nil
}

// bootWatch reads a CD, and passes nothing on beyond a limit before booted has succeeded.
type bootWatch struct {
	io.ReadSeeker
	count  *atomic.Int64
	limit  int64
	booted func() error // nil = it has
}

func (b *bootWatch) Read(p []byte) (int, error) {
	n, err := b.ReadSeeker.Read(p)
	if b.booted != nil && b.count.Add(int64(n)) >= b.limit {
		if err := b.booted(); err != nil {
			return 0, err
		}
		b.booted = nil
	}
	return n, err
}
