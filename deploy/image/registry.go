// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"ferrite/deploy/imageserver/registry"
)

// A cached layer is served without a question to its registry, so callers must check who may have it. Get takes one only from FromRegistry.

// FromRegistry is the source of a disk image that the registry has shown for this secret. checksum is the user's own, and may be "".
func FromRegistry(ref registry.Ref, disk registry.Disk, checksum string) Source {
	return Source{URL: ref.URL, Checksum: checksum, secret: ref.Secret, layer: disk.Layer, size: disk.Size}
}

// layerKey names the entry of a layer. It holds the repository, because any registry can list the digest of another's private layer.
func (s Source) layerKey() string {
	repository, _ := registry.Repository(s.URL) // Validate reports the error
	return versionKey("file", "in a registry", repository, s.layer, s.Checksum)
}

// digestKey is the layer's digest in the form of checksumKey.
func (s Source) digestKey() string { return strings.Replace(s.layer, ":", "-", 1) }

func (s Source) validateLayer() error {
	algorithm, sum, _ := strings.Cut(s.layer, ":")
	switch _, err := registry.Repository(s.URL); {
	case err != nil:
		return err
	case algorithm == "" || Algorithm(sum) != algorithm:
		return fmt.Errorf("its layer has digest %.140q: wanted a SHA-256 or SHA-512", s.layer)
	case s.size > maxDiskSize:
		return fmt.Errorf("it has %d bytes: wanted %d at most", s.size, maxDiskSize)
	case s.Checksum == "":
		return nil
	case Algorithm(s.Checksum) == "":
		return errors.New("the checksum is no MD5, SHA-256 or SHA-512 in hexadecimal digits: remove it, since the registry's digest verifies the image")
	case Algorithm(s.Checksum) == algorithm && !strings.EqualFold(s.Checksum, sum):
		return fmt.Errorf("%w: wanted %s %s, but the registry has %s: correct or remove the checksum in instance_info", errChecksum, algorithm, s.Checksum, sum)
	}
	return nil
}

// attemptName tells sources apart whose downloads of one entry may end differently.
func (s Source) attemptName() string {
	if s.secret == "" {
		return s.URL
	}
	return fmt.Sprintf("%s %x", s.URL, sha256.Sum256([]byte(s.secret)))
}

// requestLayer is request for the layer of a source.
func (c *Cache) requestLayer(s Source) requester {
	return func(ctx context.Context, _ string, header http.Header) (*response, error) {
		if c.cfg.Registry == nil {
			return nil, errors.New("this cache reads no registries")
		}
		res, err := c.cfg.Registry.Open(ctx, registry.Ref{URL: s.URL, Secret: s.secret}, s.layer, header)
		if err != nil {
			return nil, err
		}
		r, err := interpret(res)
		if err == nil && r.size >= 0 && r.size != s.size {
			err = fmt.Errorf("its registry sends a layer of %d bytes: wanted %d", r.size, s.size)
		}
		if err != nil {
			res.Body.Close()
			return nil, err
		}
		r.size, r.validator = s.size, "" // an answer without a length may end early, or never
		r.ReadCloser = struct {
			io.Reader
			io.Closer
		}{io.LimitReader(res.Body, s.size-r.offset), res.Body}
		return r, nil
	}
}
