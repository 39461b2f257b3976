// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"sync"
	"time"

	"ferrite/deploy/image"
	"ferrite/node"
)

// maxChecksumFile is how many bytes of a checksum file are searched.
const maxChecksumFile = 1 << 20

// examined returns the node with the format and the checksum of an image that the agent downloads from its source, as far as the
// conductor can read them there. An agent needs both spelled out: without a format it fails on a partitioned raw image after it has
// wiped the disk, and it misses sums in files that are written as people write them.
func (s *sources) examined(ctx context.Context, n *node.Node) (*node.Node, error) {
	source, format, sum := str(n.InstanceInfo, "image_source"), str(n.InstanceInfo, "image_disk_format"), ""
	algo, file := checksum(n.InstanceInfo)
	var errFormat, errSum error
	var both sync.WaitGroup // a server that drops the conductor's packets costs one wait
	if format == "" && isWebURL(source) {
		both.Go(func() {
			format, errFormat = s.shared(ctx, "format "+source, func(ctx context.Context) (string, error) { return readFormat(ctx, source) })
		})
	}
	if isWebURL(file) && toldByLength(algo) {
		sum, errSum = s.shared(ctx, "sum "+file+" "+source, func(ctx context.Context) (string, error) { return readSum(ctx, file, source) })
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

// shared reads once for all nodes that ask at about the same time.
func (s *sources) shared(ctx context.Context, key string, read func(context.Context) (string, error)) (string, error) {
	first, _ := s.reads.LoadOrStore(key, sync.OnceValues(func() (answer string, err error) {
		defer func() {
			known := answerKnown
			if answer == "" && err == nil { // each try at a server that only the machines reach may take sourceWait
				known = sourceKnown
			}
			time.AfterFunc(known, func() { s.reads.Delete(key) })
		}()
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), sourceWait) // others wait for it too
		defer cancel()
		return read(ctx)
	}))
	return first.(func() (string, error))()
}

// readFormat returns "" for an image that cannot be read from here.
func readFormat(ctx context.Context, source string) (string, error) {
	head, ok := readStart(ctx, source, image.HeadSize)
	if !ok {
		return "", nil
	}
	return image.Format(head)
}

// readSum returns "" for a file that cannot be read from here, or whose line for the image only the agent may understand.
func readSum(ctx context.Context, file, source string) (string, error) {
	text, ok := readStart(ctx, file, maxChecksumFile)
	u, err := url.Parse(source)
	if !ok || err != nil || len(text) == maxChecksumFile {
		return "", nil //nolint:nilerr // validation names a bad image_source
	}
	name := path.Base(u.Path)
	sum := image.FindChecksum(text, name)
	if sum == "" && !bytes.Contains(text, []byte(name)) && !bytes.Contains(text, []byte(path.Base(u.EscapedPath()))) {
		return "", fmt.Errorf("it has no sum of %q: wanted a line as sha256sum writes it", name)
	}
	return sum, nil
}

// readStart returns the first bytes of a file, decoded as an agent gets them. A server that does not deliver them may still serve the machine.
func readStart(ctx context.Context, source string, most int64) (data []byte, ok bool) {
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, source, nil)
	if err != nil {
		return nil, false
	}
	a, err := http.DefaultClient.Do(q)
	if err != nil {
		return nil, false
	}
	defer a.Body.Close()
	data, err = io.ReadAll(io.LimitReader(a.Body, most))
	return data, err == nil && a.StatusCode == http.StatusOK && a.Header.Get("Content-Encoding") == ""
}
