// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"strings"

	"github.com/klauspost/compress/gzip"
	"github.com/lima-vm/go-qcow2reader/image/qcow2"

	"ferrite/internal/diskimage"
	"ferrite/internal/host/confined"
	"ferrite/internal/netutil/httprange"
)

// Examine reads what an image on a web server holds, with a few short requests. What the server does not deliver stays unknown.
func Examine(ctx context.Context, web *http.Client, source string) diskimage.Content {
	f := &remoteFile{blocks: map[int64][]byte{}}
	f.get = func(offset int64) (*response, error) { return getRange(ctx, web, source, offset) }
	if _, err := f.block(0); err != nil {
		return diskimage.Content{}
	}
	return examine(f, f.size)
}

// examine describes the disk in a raw or qcow2 file. size is -1 if it is unknown.
func examine(f io.ReaderAt, size int64) diskimage.Content {
	start, err := readStart(io.NewSectionReader(f, 0, math.MaxInt64))
	if err != nil {
		return diskimage.Content{}
	}
	c := diskimage.Content{Seen: true}
	format, _ := Format(start[:min(len(start), HeadSize)]) // other checks refuse what is neither
	switch format {
	case Raw:
		c = diskimage.Describe(start, size)
	case QCOW2:
		if c.Size, err = parseQCOW2(start, size, math.MaxInt64); err == nil {
			c = examineQCOW2(f, c)
		}
	}
	c.Format = format
	return c
}

// examineQCOW2 adds the partition table to what the header has shown, if its clusters can be read.
func examineQCOW2(f io.ReaderAt, header diskimage.Content) (c diskimage.Content) {
	defer func() {
		if recover() != nil { // a library parses a file that a user supplies
			c = header
		}
	}()
	disk, err := qcow2.Open(withoutSnapshots{f}, nil)
	if err != nil || disk.Readable() != nil {
		return header
	}
	start := make([]byte, min(header.Size, diskimage.StartSize))
	if n, _ := disk.ReadAt(start, 0); n < len(start) {
		return header
	}
	return diskimage.Describe(start, header.Size)
}

func readStart(r io.Reader) ([]byte, error) {
	return io.ReadAll(io.LimitReader(r, diskimage.StartSize))
}

// Bounds of what is read of a remote file. A qcow2 image needs its header, two tables and a cluster.
const (
	blockSize = 256 << 10
	maxBlocks = 12
)

// remoteFile reads a file on a web server in blocks.
type remoteFile struct {
	get    func(offset int64) (*response, error)
	size   int64 // -1 = unknown
	blocks map[int64][]byte
}

func getRange(ctx context.Context, web *http.Client, source string, offset int64) (*response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, source, nil)
	if err != nil {
		return nil, err
	}
	req.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", offset, offset+blockSize-1))
	res, err := httprange.Do(web.Do, req)
	if err != nil {
		return nil, err
	}
	r, err := interpret(res)
	if err == nil && (r.offset != offset || res.Header.Get("Content-Encoding") != "") {
		err = errors.New("its server sends other bytes than were asked for")
	}
	if err != nil {
		_ = res.Body.Close()
	}
	return r, err
}

func (f *remoteFile) block(offset int64) ([]byte, error) {
	if data, ok := f.blocks[offset]; ok {
		return data, nil
	}
	if len(f.blocks) == maxBlocks {
		return nil, errors.New("too much of it would have to be read")
	}
	r, err := f.get(offset)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	data, err := io.ReadAll(io.LimitReader(r, blockSize))
	if err != nil {
		return nil, err
	}
	if r.size >= 0 && int64(len(data)) < min(blockSize, r.size-offset) { // it would pass for the end of the file
		return nil, io.ErrUnexpectedEOF
	}
	f.blocks[offset], f.size = data, r.size
	return data, nil
}

func (f *remoteFile) ReadAt(p []byte, offset int64) (n int, _ error) {
	for n < len(p) {
		at := offset + int64(n)
		data, err := f.block(at - at%blockSize)
		if err != nil {
			return n, err
		}
		if at%blockSize >= int64(len(data)) {
			return n, io.EOF
		}
		n += copy(p[n:], data[at%blockSize:])
	}
	return n, nil
}

// Content returns what a source holds, without a download. Of one that is compressed, in Glance or in a registry, only a cached copy
// shows that. Check reports why a source cannot be read.
func (c *Cache) Content(s Source) diskimage.Content {
	key, err := c.key(s)
	if err != nil {
		return diskimage.Content{}
	}
	if img, ok := c.verified(c.place(s, key)); ok {
		return c.ContentOf(img)
	}
	if s.fixedKey() != "" {
		return diskimage.Content{}
	}
	if _, err := c.probe(s.URL); err != nil { // a server that does not answer costs one wait
		return diskimage.Content{}
	}
	content, _ := c.contents.get(key+" "+s.URL, func() (diskimage.Content, error) { return c.examineSource(s.URL) })
	return content
}

// verified returns the image of an entry that is known to be undamaged.
func (c *Cache) verified(key string) (Image, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.entries[key]; e != nil && e.intact() {
		return *e.image, true
	}
	return Image{}, false
}

func (c *Cache) examineSource(source string) (diskimage.Content, error) {
	if !strings.HasPrefix(source, "file:") {
		ctx, cancel := context.WithTimeout(c.ctx, probeTimeout)
		defer cancel()
		return Examine(ctx, c.client, source), nil
	}
	u, err := parseURL(source)
	if err != nil {
		return diskimage.Content{}, err
	}
	f, info, err := confined.Open(u.Path, c.cfg.Folders)
	if err != nil {
		return diskimage.Content{}, err
	}
	defer f.Close()
	return examine(f, info.Size()), nil
}

// ContentOf returns what a cached image holds. Its format is that of its source.
func (c *Cache) ContentOf(img Image) diskimage.Content {
	content, _ := c.contents.get(cmp.Or(img.SHA256, img.Path), func() (diskimage.Content, error) { return examineStored(img) })
	switch {
	case !content.Seen || img.Unpacked != "":
	case img.Packed:
		content.Format = QCOW2
	default:
		content.Format = Raw
	}
	return content
}

func examineStored(img Image) (diskimage.Content, error) {
	f, err := os.Open(img.Path)
	if err != nil {
		return diskimage.Content{}, err
	}
	defer f.Close()
	var disk io.Reader = f
	if img.Packed {
		if disk, err = gzip.NewReader(f); err != nil {
			return diskimage.Content{}, err
		}
	}
	start, err := readStart(disk)
	if err != nil {
		return diskimage.Content{}, err
	}
	return diskimage.Describe(start, img.Size), nil
}
