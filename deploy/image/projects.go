// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import "ferrite/internal/text/redact"

// ownKey names a project's own entry for the image with a key.
func (s Source) ownKey(key string) string { return versionKey("file", key, s.Project) }

// fixedKey names the entry of a source whose access the caller has checked; "" = it is no such source.
func (s Source) fixedKey() string {
	switch {
	case s.glance:
		return s.glanceKey()
	case s.layer != "":
		return s.layerKey()
	}
	return ""
}

// Private reports whether a URL can be read only with a secret that machines are not given: its own, or the site's login. The cache may be nil.
func (c *Cache) Private(source string) bool {
	return redact.HasURLSecret(source) || c != nil && c.cfg.Servers.LogsIn(source)
}

// place returns the key of the entry that holds a source, or is to hold it. Anybody can name a checksum with a URL of their own (A6), so a
// project has its own entry for an image behind a login or a signature, and where it would have to wait for another project's server.
func (c *Cache) place(s Source, key string) string {
	if fixed := s.fixedKey(); fixed != "" {
		return fixed
	}
	if s.Checksum == "" { // the key is made from the URL
		return key
	}
	ownKey := s.ownKey(key)
	if c.Private(s.URL) {
		return ownKey
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	shared, own := c.entries[key], c.entries[ownKey]
	switch {
	case shared != nil && shared.image != nil:
		return key
	case own != nil && (own.image != nil || own.busy()):
		return ownKey
	case shared != nil && shared.busy() && shared.project != s.Project && shared.job.source != s.URL:
		return ownKey
	}
	return key
}
