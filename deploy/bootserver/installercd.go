// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"context"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/deploy/boot"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

const (
	// bootedBytes is how much of a CD must have been read before it counts as booted, or else a quarter of it. Firmware that only looks
	// for boot devices reads far less, and a boot loader reads more than this for its kernel.
	bootedBytes = 32 << 20
	// countLife is how long a conductor adds up the reads of one installation.
	countLife = time.Hour
	// verdictWait is how long a read waits for the node's owner to say whether it withholds the installer. A BMC times out quickly.
	verdictWait = time.Second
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
	cd, err := s.openInstallerCD(ctx, installationOf(n), installationOf(n).params(s.URL), wait)
	if err != nil {
		return err
	}
	return cd.Close()
}

// openInstallerCD returns a vendor's ISO image, or one made of a kernel and an initrd. No BMC is sent to the source of an image, where
// the conductors could neither see its boot nor end it.
func (s *Server) openInstallerCD(ctx context.Context, in installation, params boot.Params, wait time.Duration) (io.ReadSeekCloser, error) {
	if in.ISO == "" {
		return s.openMadeISO(ctx, in.n, bootFiles{in.Kernel, in.Initrd}, params, wait)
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
	params := q.params(q.base)
	params.Withheld = h.holdsMachine(q)
	if over := !q.n.InstallerMayRun() || inMemory; over && !params.Withheld {
		return errOver
	}
	cd, err := h.s.openInstallerCD(q.r.Context(), q.installation, params, cacheWait)
	if err != nil {
		return err
	}
	defer cd.Close()
	awaitsStart := q.n.InstallerMayRun() && !q.n.StartedForInstaller() // a BMC may read all of it at the insertion
	if awaitsStart || q.Stage.Reached(node.InstallBooted) {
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

// holdsMachine reports whether a CD of our own must keep its machine in the boot loader, because the installer is withheld in a network
// of ours (H4). A read error would send the machine to its disk, and in doubt the conductor cannot switch it off.
func (h *installers) holdsMachine(q installerRequest) bool {
	if q.ISO != "" || q.Stage.Reached(node.InstallBooted) || !q.n.KeptFromDisk() || !h.s.inOwnNetwork(q.n) {
		return false
	}
	switch {
	case !q.n.InstallerMayRun():
		return true
	case !q.n.StartedForInstaller():
		return false
	case q.Failed():
		return true
	}
	ctx, cancel := context.WithTimeout(q.r.Context(), verdictWait)
	defer cancel()
	// This stage is no sign of life. Without an answer the boot goes on, up to the limit of bootWatch.
	reply, _ := h.s.Do(ctx, q.n.UUID, node.Meta{}, node.InstallerSign{Secret: q.Secret, Stage: node.InstallOffered})
	return reply == node.InstallerWithheld{}
}

// inOwnNetwork reports whether a node's machine may be in a network of ours.
func (s *Server) inOwnNetwork(n *node.Node) bool {
	store, err := s.Store()
	return err != nil || n.CleanUp().Ports || slices.ContainsFunc(persistence.Of[inventory.Port](store, n.UUID), (*inventory.Port).InOwnNetwork)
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
