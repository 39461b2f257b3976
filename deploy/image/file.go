// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"strings"
	"time"
)

// hashesByDigits includes SHA-1, which Ironic uses for firmware but not for disk images.
var hashesByDigits = map[int]func() hash.Hash{32: md5.New, 40: sha1.New, 64: sha256.New, 128: sha512.New}

// File returns an unchanged copy of a file of any format, verified by a hexadecimal checksum unless that is empty. Unlike with Get,
// each URL is verified by itself. After wait it returns ErrPending and the download continues.
func (c *Cache) File(ctx context.Context, source, checksum string, wait time.Duration) (Image, error) {
	if _, err := parseURL(source); err != nil { // nobody has checked the access to an image in Glance
		return Image{}, fmt.Errorf("%s: %w", redacted(source), err)
	}
	return c.Build(ctx, fileRecipe(source, checksum), wait)
}

// CachedFile is like File, but does not ask the source while a copy with the checksum is cached. The URL may have expired since,
// or its file may have been replaced.
func (c *Cache) CachedFile(ctx context.Context, source, checksum string, wait time.Duration) (Image, error) {
	r := fileRecipe(source, checksum)
	if key := c.builtKey(r.Name); key != "" && checksum != "" {
		return c.await(ctx, key, r.Name, wait, func(ctx context.Context, e *entry) (Image, error) { return c.build(ctx, e, r) })
	}
	return c.File(ctx, source, checksum, wait)
}

// builtKey returns the key of the complete entry of a recipe that was used last; "" = there is none.
func (c *Cache) builtKey(name string) (key string) {
	name = c.storedName(name)
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.entries {
		if e.image != nil && e.image.Source == name && (key == "" || e.used.After(c.entries[key].used)) {
			key = e.key
		}
	}
	return key
}

func fileRecipe(source, checksum string) Recipe {
	return Recipe{
		Name: strings.TrimSpace(redacted(source) + " " + checksum), Inputs: []string{source},
		Make: func(out, _ string, in []string) error {
			if err := verifyFile(in[0], checksum); err != nil {
				return err
			}
			return os.Rename(in[0], out)
		},
	}
}

func verifyFile(path, want string) error {
	if info, err := os.Stat(path); err == nil && info.Size() == 0 {
		return errors.New("the file is empty: replace it, or correct the URL")
	}
	if want == "" {
		return nil
	}
	newHash := hashesByDigits[len(want)]
	if newHash == nil {
		return fmt.Errorf("the checksum has %d digits: wanted 32, 40, 64 or 128", len(want))
	}
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	h := newHash()
	if _, err := io.Copy(h, f); err != nil {
		return err
	}
	if got := hex.EncodeToString(h.Sum(nil)); !strings.EqualFold(got, want) {
		return fmt.Errorf("%w: wanted %s, found %s: correct the checksum, or replace the file", errChecksum, want, got)
	}
	return nil
}
