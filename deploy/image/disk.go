// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
)

// errChecksum says that a download is not the image that was asked for.
var errChecksum = errors.New("wrong checksum")

// Check finds what it can without a download: a missing file, an unusable format, a lack of room.
func (c *Cache) Check(s Source) (err error) {
	defer func() { err = c.explain(s, err) }()
	key, err := c.key(s)
	if err != nil {
		return err
	}
	if key = c.place(s, key); c.held(key) != nil {
		return nil
	}
	if s.fixedKey() != "" { // its service has told the size
		return c.checkRoom(key, s.size)
	}
	p, err := c.probe(s.URL)
	if err != nil {
		return err
	}
	if c.Unpacks(p.head) { // its content shows only after the download
		return c.checkRoom(key, 2*p.size)
	}
	format, err := Formats(c.cfg.Formats).detect(p.head)
	if err == nil && format == QCOW2 {
		_, err = parseQCOW2(p.head, p.size, maxDiskSize)
		p.size *= 2 // the download and its conversion exist side by side for a while
	}
	if err != nil {
		return err
	}
	return c.checkRoom(key, p.size)
}

// checkRoom reports that an entry cannot grow to a size.
func (c *Cache) checkRoom(key string, size int64) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.entries[key]; e != nil {
		size -= e.reserved
		if !e.busy() {
			e.job = nil // a new request gets a new attempt, not the last error
		}
	}
	_, _, err := c.victims(key, size)
	return err
}

// held returns the image of a complete entry, or nil.
func (c *Cache) held(key string) *Image {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.entries[key]; e != nil {
		return e.image
	}
	return nil
}

// State is "cached", "fetching" or "absent". It needs no IO, so a source whose entry is not named by its checksum counts in any version.
func (c *Cache) State(s Source) string {
	shared, state := checksumKey(s.Checksum), "absent"
	byURL := s.Checksum == "" || c.Private(s.URL) || strings.HasPrefix(s.URL, "oci:")
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.entries {
		switch {
		case e.key != shared && !byURL:
		case e.image != nil && (e.key == shared || e.image.Source == s.URL):
			return "cached"
		case e.busy() && (e.key == shared || e.job.source == s.URL):
			state = "fetching"
		}
	}
	return state
}

// Get returns a verified image, and downloads it if necessary. After wait it returns ErrPending and the download continues.
func (c *Cache) Get(ctx context.Context, s Source, wait time.Duration) (Image, error) {
	key, err := c.key(s)
	if err != nil {
		return Image{}, c.explain(s, err)
	}
	img, err := c.await(ctx, c.place(s, key), s.attemptName(), wait, func(ctx context.Context, e *entry) (Image, error) {
		c.mu.Lock()
		e.project = s.Project
		c.mu.Unlock()
		return e.resume(func() (Image, error) { return c.fetch(ctx, e, s, key) })
	})
	if err == nil {
		err = Formats(c.cfg.Formats).checkCached(img)
	}
	return img, c.explain(s, err)
}

// explain names the image in an error, and drops the remembered answers that led to it.
func (c *Cache) explain(s Source, err error) error {
	if err == nil {
		return nil
	}
	if !errors.Is(err, ErrPending) {
		c.probes.forget(s.URL)
		c.checksums.forget(s.memoKey())
	}
	return fmt.Errorf("image %s: %w", redacted(s.URL), err)
}

// fetch downloads, verifies, unpacks and converts an image.
func (c *Cache) fetch(ctx context.Context, e *entry, s Source, key string) (Image, error) {
	began, source, path := time.Now(), s.URL, e.path(partialFile)
	const correct = "correct the checksum in instance_info, or replace the file"
	advice := correct
	var err error
	if id, ok := c.glanceID(source); ok {
		advice = "the data in Glance's store is damaged: upload the image again"
		_, err = c.downloadGlance(ctx, e, id, path)
	} else if s.layer != "" {
		advice = "the layer in the registry is damaged: push the image again"
		err = c.download(ctx, e, source, path, c.requestLayer(s))
	} else {
		err = c.download(ctx, e, source, path, c.request)
	}
	if err != nil {
		return Image{}, err
	}
	f, err := os.Open(path)
	if err != nil {
		return Image{}, err
	}
	defer f.Close()
	img := Image{Source: redacted(source), Size: diskUsage(path)}
	defer func(size int64) {
		if os.Remove(path) == nil {
			c.wrote(e, -size)
		}
	}(img.Size)
	img.SHA256, err = verify(contextReader{ctx, f}, key, advice)
	if err == nil && s.layer != "" && s.Checksum != "" && checksumKey(s.Checksum) != key {
		_, err = verify(contextReader{ctx, io.NewSectionReader(f, 0, img.Size)}, checksumKey(s.Checksum), correct)
	}
	if err != nil {
		return img, fmt.Errorf("%d bytes read in %.1f s: %w", img.Size, time.Since(began).Seconds(), err)
	}
	head, err := io.ReadAll(io.NewSectionReader(f, 0, HeadSize))
	if err != nil {
		return img, err
	}
	if c.Unpacks(head) {
		return c.unpack(ctx, e, io.NewSectionReader(f, 0, img.Size), Compression(head), img)
	}
	switch format, err := Formats(c.cfg.Formats).detect(head); {
	case err != nil:
		return img, err
	case format == QCOW2:
		return c.convert(ctx, e, f, img)
	}
	return img, os.Rename(path, e.path(imageFile))
}

// verify compares a file with the checksum in its key, and returns its SHA-256.
func verify(r io.Reader, key, advice string) (string, error) {
	algorithm, want, _ := strings.Cut(key, "-")
	own := sha256.New()
	given := own
	newHash, checked := hashes[algorithm]
	if checked && algorithm != "sha256" {
		given = newHash()
		r = io.TeeReader(r, given)
	}
	if _, err := io.Copy(own, r); err != nil {
		return "", err
	}
	if got := hex.EncodeToString(given.Sum(nil)); checked && got != want {
		return "", fmt.Errorf("%w: wanted %s %s, found %s: %s", errChecksum, algorithm, want, got, advice)
	}
	return hex.EncodeToString(own.Sum(nil)), nil
}
