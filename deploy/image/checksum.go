// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"crypto/md5"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"net/url"
	"path"
	"strings"
)

// Source names a disk image.
type Source struct {
	URL string // http, https or file; see also FromGlance and FromRegistry
	// Checksum is a hexadecimal MD5, SHA-256 or SHA-512, or the URL of a file of such sums. A file:// image may have none.
	Checksum string
	// Project stands for those who want the image. See place for what different ones share.
	Project string

	glance        bool   // see FromGlance
	origin        bool   // see FromOrigin
	layer, secret string // see FromRegistry
	size          int64  // of an image in Glance or in a registry
}

// Validate says what is wrong with a source, without any IO.
func (s Source) Validate() error {
	u, err := parseURL(s.URL)
	switch {
	case s.glance:
		return nil
	case s.layer != "":
		return s.validateLayer()
	case err != nil && !s.origin:
		return err
	case s.Checksum == "" && !s.origin && u.Scheme == "file", Algorithm(s.Checksum) != "":
		return nil
	case s.Checksum == "":
		return errors.New("the image has no checksum: wanted image_checksum, or image_os_hash_algo and image_os_hash_value")
	}
	if _, err := parseURL(s.Checksum); err != nil {
		return fmt.Errorf("the checksum is %.140q: wanted an MD5, SHA-256 or SHA-512 of 32, 64 or 128 hexadecimal digits, or the URL of a file of sums", redacted(s.Checksum))
	}
	return nil
}

// names reports whether an entry holds this source, as far as can be told without IO.
func (s Source) names(e *entry) bool {
	if key := s.fixedKey(); key != "" {
		return e.key == key
	}
	if Algorithm(s.Checksum) != "" {
		key := checksumKey(s.Checksum)
		return e.key == key || e.key == s.ownKey(key)
	}
	return e.image != nil && e.image.Source == redacted(s.URL)
}

func (s Source) memoKey() string { return s.URL + "\n" + s.Checksum }

var hashes = map[string]func() hash.Hash{"md5": md5.New, "sha256": sha256.New, "sha512": sha512.New}

// Algorithm names the hash of a hexadecimal checksum by its length; "" = it is no checksum.
func Algorithm(sum string) string {
	if _, err := hex.DecodeString(sum); err != nil {
		return ""
	}
	return map[int]string{32: "md5", 64: "sha256", 128: "sha512"}[len(sum)]
}

func checksumKey(sum string) string { return Algorithm(sum) + "-" + strings.ToLower(sum) }

// versionKey is the key of what has no checksum and is identified by names, sizes and dates.
func versionKey(kind string, parts ...string) string {
	return fmt.Sprintf("%s-%x", kind, sha256.Sum256(fmt.Appendf(nil, "%q", parts)))
}

// key names the content of a source, and the entry in which projects share it.
func (c *Cache) key(s Source) (string, error) {
	switch err := s.Validate(); {
	case err != nil:
		return "", err
	case s.layer != "":
		return s.digestKey(), nil
	case s.glance && Algorithm(s.Checksum) == "":
		return s.glanceKey(), nil
	case s.Checksum == "":
		p, err := c.probe(s.URL)
		return versionKey("file", s.URL, p.version), err
	case Algorithm(s.Checksum) != "":
		return checksumKey(s.Checksum), nil
	}
	sum, err := c.checksums.get(s.memoKey(), func() (string, error) { return c.readChecksum(s) })
	if err != nil {
		return "", fmt.Errorf("checksum file %s: %w", redacted(s.Checksum), err)
	}
	return checksumKey(sum), nil
}

const maxChecksumFile = 4 << 20

func (c *Cache) readChecksum(s Source) (string, error) {
	ctx, cancel := context.WithTimeout(c.ctx, probeTimeout)
	defer cancel()
	body, err := c.request(ctx, s.Checksum, nil)
	if err != nil {
		return "", err
	}
	defer body.Close()
	text, err := io.ReadAll(io.LimitReader(body, maxChecksumFile))
	if err != nil {
		return "", transient{err}
	}
	u, _ := url.Parse(s.URL) // validated by the caller
	sum := FindChecksum(text, path.Base(u.Path))
	if sum == "" {
		return "", fmt.Errorf("it has no sum of %q: wanted a line as sha256sum writes it", path.Base(u.Path))
	}
	return sum, nil
}
