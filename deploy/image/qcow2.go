// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math"
	"os"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/lima-vm/go-qcow2reader/image/qcow2"
	qcow2log "github.com/lima-vm/go-qcow2reader/log"
)

const (
	maxDiskSize    int64 = 2 << 40
	maxClusterBits       = 21      // as in qemu
	maxL1Entries         = 4 << 20 // as in qemu
)

func init() { // the library has global settings only
	qcow2log.SetWarnFunc(func(string) {})
	qcow2.SetDecompressor(qcow2.CompressionTypeZlib, func(r io.Reader) (io.ReadCloser, error) { return clusterReader{flate.NewReader(r)}, nil })
	qcow2.SetDecompressor(qcow2.CompressionTypeZstd, func(r io.Reader) (io.ReadCloser, error) {
		d, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(8<<20))
		if err != nil {
			return nil, err
		}
		return clusterReader{d.IOReadCloser()}, nil
	})
}

// clusterReader fills the whole buffer. The library reads a compressed cluster with one call, and takes its end for the end of the disk.
type clusterReader struct{ io.ReadCloser }

func (r clusterReader) Read(p []byte) (int, error) { return io.ReadFull(r.ReadCloser, p) }

// withoutSnapshots reads the header's snapshot count as zero. Only the current disk matters, and the library panics on a damaged
// snapshot table.
type withoutSnapshots struct{ io.ReaderAt }

func (r withoutSnapshots) ReadAt(p []byte, offset int64) (int, error) {
	const countStart, countEnd = 60, 64
	n, err := r.ReaderAt.ReadAt(p, offset)
	for at := max(offset, countStart); at < min(offset+int64(n), countEnd); at++ {
		p[at-offset] = 0
	}
	return n, err
}

// checkQCOW2ForAgent is parseQCOW2 for an image that the agent converts. It takes larger disks than the cache, and fewer features.
func checkQCOW2ForAgent(head []byte) error {
	const version, features, known = 4, 72, 0x0f // offsets in the header; dirty, corrupt, data file, compression type
	if _, err := parseQCOW2(head, -1, math.MaxInt64); err != nil {
		return err
	}
	if binary.BigEndian.Uint32(head[version:]) == 3 && binary.BigEndian.Uint64(head[features:])&^known != 0 {
		return errors.New("it has extended_l2 or another qcow2 feature that the agent refuses: set image_download_source to local, or rewrite it with qemu-img convert")
	}
	return nil
}

// parseQCOW2 checks a header before the library sees it, because the library opens backing files and allocates what the header says.
// It returns the size of the disk. fileSize is -1 if it is unknown; most is the largest disk that is accepted.
func parseQCOW2(head []byte, fileSize, most int64) (int64, error) {
	var h struct {
		qcow2.HeaderFieldsV2
		qcow2.HeaderFieldsV3
	}
	if _, err := binary.Decode(head, binary.BigEndian, &h); err != nil {
		return 0, damaged(errors.New("its header is cut short"))
	}
	has := func(bit int) bool { return h.Version == 3 && h.IncompatibleFeatures>>bit&1 == 1 }
	switch {
	case h.Version != 2 && h.Version != 3:
		return 0, fmt.Errorf("it has qcow version %d: wanted 2 or 3", h.Version)
	case h.BackingFileOffset != 0:
		return 0, errors.New("it has a backing file: wanted a self-contained qcow2 image: flatten it with qemu-img convert")
	case has(qcow2.IncompatibleFeaturesExternalDataFileBit):
		return 0, errors.New("it has an external data file: wanted a self-contained qcow2 image: flatten it with qemu-img convert")
	case h.CryptMethod != qcow2.CryptMethodNone:
		return 0, errors.New("it is encrypted: wanted a plain qcow2 image")
	case h.Size == 0 || h.Size > uint64(most):
		return 0, fmt.Errorf("its disk has %d bytes: wanted 1 to %d", h.Size, most)
	case has(qcow2.IncompatibleFeaturesCorruptBit):
		return 0, damaged(errors.New("qemu has marked it as corrupt"))
	case h.ClusterBits < 9 || h.ClusterBits > maxClusterBits:
		return 0, damaged(fmt.Errorf("its clusters have 2^%d bytes", h.ClusterBits))
	case h.L1Size > maxL1Entries || uint64(h.L1Size)<<(2*h.ClusterBits-3) < h.Size:
		return 0, damaged(fmt.Errorf("its L1 table has %d entries for %d bytes", h.L1Size, h.Size))
	case h.L1TableOffset%(1<<h.ClusterBits) != 0 || h.L1TableOffset > uint64(maxDiskSize),
		fileSize >= 0 && h.L1TableOffset+8*uint64(h.L1Size) > uint64(fileSize):
		return 0, damaged(errors.New("its L1 table is misplaced or cut off"))
	}
	return int64(h.Size), nil
}

func damaged(err error) error {
	return fmt.Errorf("the qcow2 image is damaged: %w; examine it with qemu-img check", err)
}

// copyQCOW2 writes the disk inside a qcow2 file as raw bytes.
func copyQCOW2(ctx context.Context, to io.Writer, from io.ReaderAt, fileSize int64) (int64, error) {
	head, err := io.ReadAll(io.NewSectionReader(from, 0, HeadSize))
	if err != nil {
		return 0, err
	}
	size, err := parseQCOW2(head, fileSize, maxDiskSize)
	if err != nil {
		return 0, err
	}
	disk, err := qcow2.Open(withoutSnapshots{from}, nil)
	if err != nil {
		return 0, damaged(err)
	}
	if err := disk.Readable(); err != nil {
		return 0, fmt.Errorf("%w: rewrite it with qemu-img convert", err)
	}
	buf := make([]byte, min(size, 1<<maxClusterBits))
	for at := int64(0); at < size && ctx.Err() == nil; at += int64(len(buf)) {
		buf = buf[:min(int64(len(buf)), size-at)]
		if n, err := disk.ReadAt(buf, at); n < len(buf) {
			return 0, damaged(fmt.Errorf("at byte %d of its disk: %w", at+int64(n), err))
		}
		if _, err := to.Write(buf); err != nil {
			return 0, err
		}
	}
	return size, ctx.Err()
}

// awaitConversion waits until no other image is being converted or unpacked.
func (c *Cache) awaitConversion(ctx context.Context) (release func(), _ error) {
	select {
	case c.converting <- struct{}{}:
		return func() { <-c.converting }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// convert stores the disk of a downloaded qcow2 image.
func (c *Cache) convert(ctx context.Context, e *entry, from io.ReaderAt, img Image) (Image, error) {
	release, err := c.awaitConversion(ctx)
	if err != nil {
		return img, err
	}
	defer release()
	return c.storePacked(e, img, func(to io.Writer) (int64, error) { return copyQCOW2(ctx, to, from, img.Size) })
}

// storePacked stores the raw bytes of a disk as gzip: zeros vanish, and the agent streams it to disk.
func (c *Cache) storePacked(e *entry, img Image, writeDisk func(io.Writer) (int64, error)) (Image, error) {
	f, err := os.Create(e.path(imageFile))
	if err != nil {
		return img, err
	}
	defer f.Close()
	out, sum := bufio.NewWriterSize(quotaWriter{c, e, f}, 1<<20), sha256.New()
	packer, err := gzip.NewWriterLevel(out, gzip.BestSpeed)
	if err != nil {
		return img, err
	}
	if img.Size, err = writeDisk(io.MultiWriter(packer, sum)); err != nil {
		return img, err
	}
	img.Packed, img.SHA256 = true, hex.EncodeToString(sum.Sum(nil))
	return img, cmp.Or(packer.Close(), out.Flush(), f.Close())
}
