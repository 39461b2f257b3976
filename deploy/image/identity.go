// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"strings"
	"sync"
)

// Identity returns a text that changes when the file at a URL does, and is the same on every conductor. A remote file is not downloaded:
// its size, its first bytes and its ETag or date stand for it. A local one is read, because its copies have different dates.
func (c *Cache) Identity(ctx context.Context, source string) (string, error) {
	v := c.checkVersion(source)
	select {
	case <-v.done:
	case <-ctx.Done():
		return "", fmt.Errorf("%s: %w", redacted(source), ctx.Err())
	}
	switch {
	case v.err != nil:
		return "", fmt.Errorf("%s: %w", redacted(source), v.err)
	case strings.HasPrefix(source, "file:"):
		return c.localIdentity(ctx, source, v.probe.version)
	case !v.probe.versioned && v.probe.size != int64(len(v.probe.head)):
		return "", fmt.Errorf("%s: its server sends neither an ETag nor a date, so a new version could not be noticed", redacted(source))
	}
	return fmt.Sprintf("%s %x", v.probe.version, sha256.Sum256(v.probe.head)), nil
}

// mostIdentities bounds the checksums that are remembered.
const mostIdentities = 1024

// identities holds the checksums of local files by URL and version.
type identities struct {
	mu   sync.Mutex // held while a file is read, so that a thousand boots read it once
	sums map[string]string
}

func (c *Cache) localIdentity(ctx context.Context, source, version string) (string, error) {
	ids, key := &c.identities, source+" "+version
	ids.mu.Lock()
	defer ids.mu.Unlock()
	if sum, ok := ids.sums[key]; ok {
		return sum, nil
	}
	r, err := c.request(ctx, source, nil)
	if err != nil {
		return "", err
	}
	defer r.Close()
	h := sha256.New()
	if _, err := io.Copy(h, r); err != nil {
		return "", fmt.Errorf("%s: %w", redacted(source), err)
	}
	if ids.sums == nil || len(ids.sums) >= mostIdentities {
		ids.sums = map[string]string{}
	}
	ids.sums[key] = fmt.Sprintf("%x", h.Sum(nil))
	return ids.sums[key], nil
}
