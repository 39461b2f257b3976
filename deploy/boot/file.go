// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"errors"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"time"

	"ferrite/internal/host/confined"
)

// File is a kernel or a ramdisk. Its user closes Content.
type File struct {
	URL      string // of a remote file, to which the machine may be redirected
	Content  io.ReadSeekCloser
	Modified time.Time
}

// IsRemote reports whether a source is an http or https URL.
func IsRemote(source string) bool {
	u, err := url.Parse(source)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != ""
}

// Open finds what deploy_kernel or deploy_ramdisk names: an http or https URL, or a file:// URL below one of some folders. Its errors go
// to machines, so they do not repeat a source that may hold a password.
func Open(source string, folders []string) (File, error) {
	u, err := url.Parse(source)
	switch {
	case source == "":
		return File{}, errors.New("boot: no file is named: wanted a URL")
	case IsRemote(source):
		return File{URL: source}, nil
	case err != nil || u.Scheme != "file" || u.Host != "" || !filepath.IsAbs(u.Path):
		return File{}, errors.New("boot: the URL names no file: wanted http://, https:// or file:///")
	}
	f, info, err := confined.Open(u.Path, folders)
	if err != nil {
		return File{}, fmt.Errorf("boot: %w", err)
	}
	return File{Content: f, Modified: info.ModTime()}, nil
}
