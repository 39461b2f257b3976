// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"time"
)

// Image describes a complete file of the cache.
type Image struct {
	Path   string `json:"-"`
	Source string `json:"source"`           // URL, without secrets
	Size   int64  `json:"size"`             // of the raw bytes
	SHA256 string `json:"sha256,omitempty"` // of the raw bytes; "" for what Build made
	Packed bool   `json:"packed"`           // the file is gzip of the raw bytes
	CRC    uint32 `json:"crc32"`            // of the file, to find damage

	Unpacked string `json:"unpacked,omitempty"` // the format inside a compressed source; "" = the source was not compressed
}

// The files of an entry. The description is written last and marks the entry as complete.
const (
	partialFile = "download"
	imageFile   = "image"
	infoFile    = "image.json"
	// unpackedInfoFile stands for infoFile where 0.3.0 or 0.4.0 has cached an image whose source is compressed.
	unpackedInfoFile = "unpacked.json"
)

// keyPattern matches the folders of the cache. Other files in its directory are never touched.
var keyPattern = regexp.MustCompile(`^(md5|sha256|sha512|file|built)-[0-9a-f]{32,128}$`)

func (e *entry) path(name string) string { return filepath.Join(e.dir, name) }

// intact reports whether the file is unchanged since this process verified it.
func (e *entry) intact() bool {
	info, err := os.Stat(e.path(imageFile))
	return e.image != nil && err == nil && info.ModTime().Equal(e.verified)
}

// entry finds or adds an entry, and forgets old failures. The caller holds mu.
func (c *Cache) entry(key string) *entry {
	if c.entries[key] == nil {
		maps.DeleteFunc(c.entries, func(_ string, e *entry) bool {
			return e.reserved == 0 && !e.busy() && time.Since(e.used) > time.Minute
		})
		c.entries[key] = &entry{key: key, dir: filepath.Join(c.cfg.Dir, key)}
	}
	return c.entries[key]
}

func (c *Cache) load() error {
	folders, err := os.ReadDir(c.cfg.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, f := range folders {
		if !f.IsDir() || !keyPattern.MatchString(f.Name()) {
			continue
		}
		e := c.entry(f.Name())
		e.written = diskUsage(e.dir)
		e.reserved = e.written
		if info, err := f.Info(); err == nil {
			e.used = info.ModTime()
		}
		img := Image{Path: e.path(imageFile)}
		for _, name := range []string{infoFile, unpackedInfoFile} {
			if text, err := os.ReadFile(e.path(name)); err == nil && json.Unmarshal(text, &img) == nil {
				e.image = &img
			}
		}
	}
	return err
}

// complete verifies a stored entry or fills a new one. Nothing is synced: the CRC finds what a power failure has lost.
func (c *Cache) complete(ctx context.Context, e *entry, stored *Image, fill filler) (img Image, modified time.Time, err error) {
	if stored != nil {
		crc, modified, err := fileCRC(ctx, stored.Path)
		if err == nil && crc == stored.CRC || ctx.Err() != nil {
			return *stored, modified, ctx.Err()
		}
		c.cfg.Logger.Warn("a cached image is damaged or missing and is fetched again", "file", stored.Path, "source", stored.Source)
	}
	defer func() {
		if p := recover(); p != nil { // libraries parse files that users supply
			err = fmt.Errorf("the file cannot be read: %v", p)
		}
		if err != nil {
			_ = c.reset(e)
			_ = os.Remove(e.dir) // fails while it holds a partial download
		}
	}()
	if err := c.reset(e); err != nil {
		return img, modified, fmt.Errorf("image_cache_dir: %w", err)
	}
	began := time.Now()
	if img, err = fill(ctx, e); err != nil {
		return img, modified, err
	}
	img.Path = e.path(imageFile)
	if img.CRC, modified, err = fileCRC(ctx, img.Path); err != nil {
		return img, modified, err
	}
	text, err := json.Marshal(img)
	if err != nil {
		return img, modified, err
	}
	c.cfg.Logger.Info("an image is cached", "source", img.Source, "file", img.Path, "raw_bytes", img.Size, "took", time.Since(began).Round(time.Millisecond))
	return img, modified, os.WriteFile(e.path(infoFile), text, 0o600)
}

// reset leaves an entry's folder with nothing but a partial download.
func (c *Cache) reset(e *entry) error {
	if err := os.MkdirAll(e.dir, 0o700); err != nil {
		return err
	}
	files, err := os.ReadDir(e.dir)
	for _, f := range files {
		if f.Name() != partialFile {
			err = errors.Join(err, os.RemoveAll(e.path(f.Name())))
		}
	}
	size := diskUsage(e.dir)
	c.mu.Lock()
	defer c.mu.Unlock()
	e.image, e.reserved, e.written = nil, size, size
	return err
}

func fileCRC(ctx context.Context, path string) (uint32, time.Time, error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, time.Time{}, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return 0, time.Time{}, err
	}
	h := crc32.NewIEEE()
	_, err = io.Copy(h, contextReader{ctx, f})
	return h.Sum32(), info.ModTime(), err
}

// diskUsage adds up the sizes of the files below dir.
func diskUsage(dir string) (size int64) {
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, _ error) error {
		if info != nil && info.Mode().IsRegular() {
			size += info.Size()
		}
		return nil
	})
	return size
}

// contextReader lets a long copy end with its context.
type contextReader struct {
	ctx context.Context
	r   io.Reader
}

func (r contextReader) Read(p []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.r.Read(p)
}
