// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"context"
	"io"
	"math/big"
	"os"
	"sync"
	"time"

	"ferrite/deploy/boot"
	"ferrite/node"
)

// A machine that still takes bytes of its agent must not time out on a slow link. Only the first download of a boot counts, so neither
// a boot loop nor a BMC that reads its CD again and again can postpone the deadline for ever.

const (
	downloadPause = time.Minute // between two reports that a download goes on
	cdBlock       = 64 << 10    // bytes of a CD that one bit stands for: 2 KB for each GB
)

// reportLoading looks at a download until it has ended, and reports each time that it has advanced.
func (s *Server) reportLoading(uuid, from string, look func() (advanced, ended bool)) {
	time.AfterFunc(downloadPause, func() {
		advanced, ended := look()
		if ended {
			return
		}
		s.reportLoading(uuid, from, look)
		if advanced {
			ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
			defer cancel()
			_, _ = s.Do(ctx, uuid, node.Meta{}, node.BootProgress{Loading: true, From: from})
		}
	})
}

// followDownload follows the one request for the ramdisk of a network boot.
func (s *Server) followDownload(n *node.Node, f boot.File, from string) {
	file, isServed := f.Content.(*os.File)
	if s.Do == nil || !isServed || !n.Awaits(node.BootRamdisk) {
		return
	}
	var before int64
	s.reportLoading(n.UUID, from, func() (advanced, ended bool) {
		sent, err := file.Seek(0, io.SeekCurrent) // a wrapper that counts would cost the kernel's sendfile
		advanced, before = sent > before, sent
		return advanced, err != nil // the end of the request has closed the file
	})
}

// followCD follows all requests for the CD of a node's agent. It returns what one of them must read from.
func (s *Server) followCD(n *node.Node, cd io.ReadSeeker) io.ReadSeeker {
	if s.Do == nil || !n.BootsFromCD() {
		return cd
	}
	uuid := n.UUID
	entry, known := s.cds.LoadOrStore(uuid, &cdReads{boot: waitsSince(n)})
	reads := entry.(*cdReads)
	if !known {
		s.reportLoading(uuid, "", func() (advanced, ended bool) {
			if store, err := s.Store(); err == nil {
				if n, ok := store.Node(uuid); ok && n.BootsFromCD() {
					return reads.look(waitsSince(n)), false
				}
			}
			s.cds.Delete(uuid)
			return false, true
		})
	}
	return &followedCD{cd: cd, reads: reads}
}

// waitsSince tells the boots of a node apart; zero = the node does not wait yet.
func waitsSince(n *node.Node) time.Time {
	if n.Paused == nil {
		return time.Time{}
	}
	return n.Paused.Phased
}

// cdReads has the blocks of a CD that this conductor has served in one boot.
type cdReads struct {
	mu       sync.Mutex // guards the fields below
	boot     time.Time  // see waitsSince
	blocks   big.Int
	advanced bool // a block was new since the last look
}

func (c *cdReads) add(offset int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if block := int(offset / cdBlock); c.blocks.Bit(block) == 0 {
		c.blocks.SetBit(&c.blocks, block, 1)
		c.advanced = true
	}
}

// look reports whether a block was new. Each boot begins anew, also after a BMC has read the whole CD at its insertion.
func (c *cdReads) look(boot time.Time) (advanced bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !boot.Equal(c.boot) {
		c.boot, c.blocks = boot, big.Int{}
	}
	advanced, c.advanced = c.advanced, false
	return advanced
}

// followedCD is a CD as one request reads it.
type followedCD struct {
	cd     io.ReadSeeker
	reads  *cdReads
	offset int64
}

func (f *followedCD) Seek(offset int64, whence int) (_ int64, err error) {
	f.offset, err = f.cd.Seek(offset, whence)
	return f.offset, err
}

func (f *followedCD) Read(p []byte) (int, error) {
	n, err := f.cd.Read(p)
	if n > 0 {
		f.reads.add(f.offset)
		f.offset += int64(n)
	}
	return n, err
}
