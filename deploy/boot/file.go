// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"time"

	"ferrite/internal/confined"
)

// File is a kernel or a ramdisk. Its user closes Content.
type File struct {
	URL      string // of a remote file, to which the machine is redirected
	Content  io.ReadSeekCloser
	Modified time.Time
}

// Open finds what deploy_kernel or deploy_ramdisk names: an http or https URL, or a file:// URL below one of some folders.
func Open(source string, folders []string) (File, error) {
	u, err := url.Parse(source)
	switch {
	case err != nil || source == "":
		return File{}, fmt.Errorf("boot: %q names no file: wanted a URL", source)
	case (u.Scheme == "http" || u.Scheme == "https") && u.Host != "":
		return File{URL: source}, nil
	case u.Scheme != "file" || u.Host != "" || !filepath.IsAbs(u.Path):
		return File{}, fmt.Errorf("boot: %q names no file: wanted http://, https:// or file:///", u.Redacted())
	}
	f, info, err := confined.Open(u.Path, folders)
	if err != nil {
		return File{}, fmt.Errorf("boot: %w", err)
	}
	return File{Content: f, Modified: info.ModTime()}, nil
}
