// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"sync"
	"time"

	"ferrite/deploy/image"
	"ferrite/internal/netutil/urlhosts"
	"ferrite/node"
)

// maxChecksumFile is how many bytes of a checksum file are searched.
const maxChecksumFile = 1 << 20

// examined returns the node with the format and the checksum of an image that the agent downloads from its source, as far as the
// conductor can read them there. An agent needs both spelled out: without a format it fails on a partitioned raw image after it has
// wiped the disk, and it misses sums in files that are written as people write them.
func (s *sources) examined(ctx context.Context, n *node.Node, permitted image.Formats) (*node.Node, error) {
	source, format, sum := str(n.InstanceInfo, "image_source"), str(n.InstanceInfo, "image_disk_format"), ""
	algo, file := checksum(n.InstanceInfo)
	var errFormat, errSum error
	var both sync.WaitGroup // a server that drops the conductor's packets costs one wait
	if isWebURL(source) {
		both.Go(func() {
			var head string
			head, errFormat = s.head(ctx, source)
			if head != "" {
				format, errFormat = permitted.ForAgent([]byte(head), format)
			}
		})
	}
	if isWebURL(file) && toldByLength(algo) {
		sum, errSum = shared(ctx, &s.reads, "sum "+file+" "+source, func(ctx context.Context) (string, error) { return s.readSum(ctx, file, source) })
	}
	both.Wait()
	switch {
	case errFormat != nil:
		return nil, fmt.Errorf("image_source: %s: %w", node.MaskURLs(source), errFormat)
	case errSum != nil:
		return nil, fmt.Errorf("checksum file: %s: %w", node.MaskURLs(file), errSum)
	}
	told := *n
	told.InstanceInfo = node.With(n.InstanceInfo, "image_disk_format", format)
	if sum != "" {
		told.InstanceInfo["image_os_hash_algo"], told.InstanceInfo["image_os_hash_value"] = image.Algorithm(sum), sum
	}
	return &told, nil
}

// answerKnown is how long what was read is used for other nodes. It is short, since an image may be replaced under its URL.
const answerKnown = 2 * time.Second

// sharedRead is a read that others may wait for.
type sharedRead[T any] struct {
	done   chan struct{} // closed when the two below are set
	answer T
	err    error
}

// shared reads once for all nodes that ask at about the same time.
func shared[T comparable](ctx context.Context, reads *sync.Map, key string, read func(context.Context) (T, error)) (T, error) {
	stored, begun := reads.LoadOrStore(key, &sharedRead[T]{done: make(chan struct{})})
	r := stored.(*sharedRead[T])
	if begun {
		<-r.done
		return r.answer, r.err
	}
	defer func() {
		known := answerKnown
		if r.answer == *new(T) && r.err == nil { // each try at a server that only the machines reach may take sourceWait
			known = sourceKnown
		}
		if _, missing := errors.AsType[missingFile](r.err); missing { // it may be uploaded right after this refusal
			reads.Delete(key)
		} else {
			time.AfterFunc(known, func() { reads.Delete(key) })
		}
		close(r.done)
	}()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), sourceWait) // others wait for it too
	defer cancel()
	r.err = errReadPanicked // it stays only if read does not return
	r.answer, r.err = read(ctx)
	return r.answer, r.err
}

var errReadPanicked = errors.New("an internal error has ended the attempt to read it")

// head is readHead, shared between nodes.
func (s *sources) head(ctx context.Context, source string) (string, error) {
	return shared(ctx, &s.reads, "head "+source, func(ctx context.Context) (string, error) { return s.readHead(ctx, source) })
}

// readHead returns the first bytes of an image, or "" if they cannot be read from here.
func (s *sources) readHead(ctx context.Context, source string) (string, error) {
	head, err := s.readStart(ctx, source, image.HeadSize)
	if head != nil && len(head) == 0 {
		return "", errors.New("it is empty")
	}
	return string(head), err
}

// readSum returns "" for a file that cannot be read from here. FindChecksum reads every line that the agent reads correctly.
func (s *sources) readSum(ctx context.Context, file, source string) (string, error) {
	text, err := s.readStart(ctx, file, maxChecksumFile)
	if text == nil || len(text) == maxChecksumFile {
		return "", err
	}
	u, err := url.Parse(source)
	if err != nil {
		return "", nil //nolint:nilerr // validation names a bad image_source
	}
	name := path.Base(u.Path)
	sum := cmp.Or(image.FindChecksum(text, name), image.FindChecksum(text, path.Base(u.EscapedPath())))
	if sum == "" {
		return "", fmt.Errorf("it has no sum of %q: wanted a SHA-256, SHA-512 or MD5 in a line as sha256sum writes it", name)
	}
	return sum, nil
}

// readStart returns the first bytes of a file, decoded as an agent gets them, or nil. A server that does not deliver them may still serve
// the machine, so the only errors are its word that there is no such file, and a redirect that is not allowed.
func (s *sources) readStart(ctx context.Context, source string, most int64) ([]byte, error) {
	a, err := s.request(ctx, http.MethodGet, source)
	if errors.Is(err, urlhosts.ErrNotListed) {
		return nil, errors.Unwrap(err) // the outer error repeats the query
	}
	if err != nil {
		return nil, nil
	}
	defer a.Body.Close()
	if isMissing(a.StatusCode) {
		return nil, missingFile(a.StatusCode)
	}
	if data, err := io.ReadAll(io.LimitReader(a.Body, most)); err == nil && a.StatusCode == http.StatusOK && a.Header.Get("Content-Encoding") == "" {
		s.found(servedKey + source)
		return data, nil
	}
	return nil, nil
}

// missingFile is the status with which a server says that it lacks a file.
type missingFile int

func (status missingFile) Error() string {
	return fmt.Sprintf("its server says %d %s: wanted a file there", int(status), http.StatusText(int(status)))
}
