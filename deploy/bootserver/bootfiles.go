// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"ferrite/deploy/boot"
	"ferrite/deploy/image"
	"ferrite/internal/netutil/urlhosts"
	"ferrite/node"
)

const (
	// bootWait is how long a machine's request waits for a download. Then it gets 503, and its script asks again: proxies and balancers
	// cut a silent connection.
	bootWait = 15 * time.Second
	// prefetchWait keeps a download going until its machine asks for it, after the kernel's.
	prefetchWait = 10 * time.Minute
)

// errNoBootFile gives no reason, because anybody may ask.
var errNoBootFile = errors.New("the conductor cannot get this file: its log says why")

// openBootFile returns a kernel or a ramdisk from the cache. A machine is sent to the source only if its URL holds no secret, and only if
// boot_download_source says so or the conductor cannot get the file: the machines' network may be the only one that reaches it.
func (s *Server) openBootFile(ctx context.Context, source string) (boot.File, error) {
	f, err := boot.Open(source, s.Folders)
	public := !s.Cache.Private(source)
	if err != nil || f.URL == "" || public && s.DownloadSource == "http" {
		return f, err
	}
	cached, err := s.openCached(ctx, source, bootWait)
	if !image.Unavailable(err) {
		return cached, err
	}
	if public && !errors.Is(err, urlhosts.ErrNotListed) {
		s.Logger.Warn("the conductor cannot get a boot file, and sends the machine to its source", "error", err)
		return f, nil
	}
	s.Logger.Warn("a machine cannot get what it boots", "error", err)
	return boot.File{}, errNoBootFile
}

// openCached returns the cache's copy of a remote file.
func (s *Server) openCached(ctx context.Context, source string, wait time.Duration) (boot.File, error) {
	img, err := s.Cache.Current(ctx, source, wait)
	if err != nil {
		return boot.File{}, err
	}
	content, err := os.Open(img.Path)
	if errors.Is(err, os.ErrNotExist) { // just evicted
		err = fmt.Errorf("%s: %w", img.Source, image.ErrPending)
	}
	if err != nil {
		return boot.File{}, err
	}
	return boot.File{Content: content}, nil
}

// prefetch starts the download of a node's ramdisk while its machine still waits for the kernel. The machine's own request reports errors.
func (s *Server) prefetch(n *node.Node) {
	_, source := s.BootFiles(n)
	source, err := s.admitted(n, source)
	if err != nil || node.GlanceID(source) == "" && (!boot.IsRemote(source) || s.DownloadSource == "http" && !s.Cache.Private(source)) {
		return
	}
	if _, running := s.prefetching.LoadOrStore(source, true); !running {
		go func() { // it ends when the cache is closed
			defer s.prefetching.Delete(source)
			_, _ = s.Cache.Current(context.Background(), source, prefetchWait)
		}()
	}
}
