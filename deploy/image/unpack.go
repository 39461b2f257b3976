// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/klauspost/compress/zstd"
	"github.com/mikelolasagasti/xz"

	"ferrite/deploy/internal/padded"
)

// maxWindow bounds the history that a decoder keeps in memory. It covers xz -9, and zstd --long and --ultra.
const maxWindow = 128 << 20

// decoders read the compressed files that the cache unpacks. Each continues through concatenated streams.
var decoders = map[string]func(io.Reader) (io.ReadCloser, error){
	"gzip": func(r io.Reader) (io.ReadCloser, error) {
		d, err := padded.Gzip(r)
		return io.NopCloser(d), err
	},
	"bzip2": func(r io.Reader) (io.ReadCloser, error) { return io.NopCloser(padded.Bzip2(r)), nil },
	"xz": func(r io.Reader) (io.ReadCloser, error) {
		d, err := xz.NewReader(r, maxWindow)
		return io.NopCloser(d), err
	},
	"zstd": func(r io.Reader) (io.ReadCloser, error) {
		d, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow), zstd.WithDecoderMaxMemory(maxWindow))
		if err != nil {
			return nil, err
		}
		return d.IOReadCloser(), nil
	},
}

// Compression names the compression of a file by its first bytes; "" = it has none that the cache unpacks.
func Compression(head []byte) string {
	if f, ok := recognize(head); ok && decoders[f.name] != nil {
		return f.name
	}
	return ""
}

// Unpacks reports whether the cache takes a compressed image with these first bytes. The cache may be nil.
func (c *Cache) Unpacks(head []byte) bool {
	return c != nil && c.cfg.MaxUnpacked > 0 && Compression(head) != ""
}

// Compressed reports whether a source is known to be a compressed image. Check reports why it cannot be read.
func (c *Cache) Compressed(s Source) bool {
	key, err := c.key(s)
	if err != nil {
		return false
	}
	if img := c.held(c.place(s, key)); img != nil {
		return img.Unpacked != ""
	}
	p, err := c.probe(s.URL)
	return err == nil && c.Unpacks(p.head)
}

// unpack stores the image inside a compressed file. Its format is checked like that of any other image.
func (c *Cache) unpack(ctx context.Context, e *entry, from io.Reader, compression string, img Image) (Image, error) {
	release, err := c.awaitConversion(ctx)
	if err != nil {
		return img, err
	}
	defer release()
	c.cfg.Logger.Info("an image is being unpacked", "source", img.Source, "compression", compression, "bytes", img.Size)
	content := &decoded{ctx: ctx, compression: compression, most: min(c.cfg.MaxUnpacked, maxDiskSize)}
	decoder, err := decoders[compression](bufio.NewReaderSize(contextReader{ctx, from}, 64<<10))
	if err != nil {
		return img, content.explain(err)
	}
	defer decoder.Close()
	content.from = decoder
	disk := bufio.NewReaderSize(content, 1<<20)
	head, err := disk.Peek(HeadSize)
	if err != nil && !errors.Is(err, io.EOF) {
		return img, err
	}
	if img.Unpacked, err = Formats(c.cfg.Formats).detect(head); err == nil && img.Unpacked == QCOW2 {
		_, err = parseQCOW2(head, -1, content.most)
	}
	switch {
	case err != nil:
		return img, fmt.Errorf("inside its %s compression: %w", compression, err)
	case img.Unpacked == Raw:
		return c.storePacked(e, img, disk.WriteTo)
	}
	f, err := os.Create(e.path("unpacked")) // qcow2 cannot be read as a stream
	if err != nil {
		return img, err
	}
	defer f.Close()
	if err := os.Remove(f.Name()); err != nil { // the room is freed however the process ends
		return img, err
	}
	size, err := copySparse(f, quotaWriter{c, e, f}, disk)
	if err != nil {
		return img, err
	}
	return c.storePacked(e, img, func(to io.Writer) (int64, error) { return copyQCOW2(ctx, to, f, size) })
}

// decoded is the output of a decoder, with a bound. Its errors last, and only the true end is io.EOF.
type decoded struct {
	ctx         context.Context
	from        io.Reader
	compression string
	read, most  int64
	err         error
}

func (d *decoded) Read(p []byte) (n int, _ error) {
	if d.err = cmp.Or(d.err, d.ctx.Err()); d.err != nil {
		return 0, d.err
	}
	n, err := d.from.Read(p)
	switch d.read += int64(n); {
	case d.read > d.most:
		n, d.err = 0, fmt.Errorf("it unpacks to more than %d MB: raise image_unpack_max_mb", d.most>>20)
	case err == io.EOF:
		d.err = err
	case err != nil:
		d.err = d.explain(err)
	}
	return n, d.err
}

func (d *decoded) explain(err error) error {
	if errors.Is(err, xz.ErrMemlimit) || errors.Is(err, zstd.ErrWindowSizeExceeded) || errors.Is(err, zstd.ErrDecoderSizeExceeded) {
		return fmt.Errorf("unpacking it needs a window of more than %d MiB: compress it with xz -9, zstd --long=27 or less", maxWindow>>20)
	}
	if errors.Is(err, xz.ErrOptions) || errors.Is(err, xz.ErrUnsupportedCheck) {
		return errors.New("it uses a filter or check of xz that Ferrite cannot unpack, such as --arm64 or --riscv: compress it with plain xz")
	}
	// The text alone: readers take a wrapped io.EOF or io.ErrUnexpectedEOF for the end of the disk.
	return fmt.Errorf("its %[1]s compression is damaged or cut off after %[2]d unpacked bytes: %[3]s; examine it with %[1]s -t", d.compression, d.read, err.Error())
}

// holeSize is the unit in which copySparse looks for zeros: a cluster of most qcow2 images.
const holeSize = 64 << 10

// copySparse fills a file through to, and leaves holes where the bytes are zero.
func copySparse(f *os.File, to io.Writer, from io.Reader) (size int64, _ error) {
	buf, zeros := make([]byte, holeSize), make([]byte, holeSize)
	for {
		n, err := io.ReadFull(from, buf)
		switch size += int64(n); {
		case errors.Is(err, io.EOF):
			return size, f.Truncate(size)
		case err != nil && !errors.Is(err, io.ErrUnexpectedEOF):
		case bytes.Equal(buf[:n], zeros[:n]):
			_, err = f.Seek(size, io.SeekStart)
		default:
			_, err = to.Write(buf[:n])
		}
		if err != nil {
			return size, err
		}
	}
}
