// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha3"
	"crypto/sha512"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"math"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"

	"ferrite/deploy/image"
	"ferrite/internal/netutil/urlhosts"
	"ferrite/node"
)

// This file compares an image with its checksum before a running system is given up for it. An agent does that only after it has
// overwritten the disk.

// hashes are those of digits that the conductors can compute.
var hashes = map[string]func() hash.Hash{
	"md5": md5.New, "sha1": sha1.New, "sha224": sha256.New224, "sha256": sha256.New, "sha384": sha512.New384, "sha512": sha512.New,
	"sha512_224": sha512.New512_224, "sha512_256": sha512.New512_256,
	"sha3_224": func() hash.Hash { return sha3.New224() }, "sha3_256": func() hash.Hash { return sha3.New256() },
	"sha3_384": func() hash.Hash { return sha3.New384() }, "sha3_512": func() hash.Hash { return sha3.New512() },
}

// stallWait is how long a server that has accepted the connection may send nothing.
const stallWait = time.Minute

// verifyImage implements bmc.Driver.VerifyImage. Glance and registries name their images by their sums, so those need no check.
func (r *runner) verifyImage(ctx context.Context, n *node.Node, request string, wait time.Duration) (ended bool, err error) {
	source, _ := r.cfg.cachedImage(n)
	_, ofGlance := n.CheckedImage()
	_, ofRegistry := n.RegistryImage()
	if ofGlance || ofRegistry || source.Checksum == "" {
		return true, nil
	}

	if r.cfg.servesImage(n) { // the download is needed anyway
		return r.sources.verdictOn(ctx, source, request, wait, func(ctx context.Context) verdict {
			version := r.sources.version(ctx, source.URL)
			_, err := r.getImage(ctx, n, math.MaxInt64)
			return verdict{version: version, err: err}
		})
	}

	told, err := r.sources.examined(ctx, n, r.cfg.Formats)
	if err != nil {
		return true, err
	}
	algo, sum := checksum(told.InstanceInfo)
	if algo == "" {
		algo = image.Algorithm(sum)
	}
	if isWebURL(sum) { // the file of sums was not read
		return true, r.sources.outageAt(ctx, sum)
	}
	if hashes[algo] == nil {
		return true, nil
	}
	wanted := image.Source{URL: source.URL, Checksum: algo + ":" + sum}
	return r.sources.verdictOn(ctx, wanted, request, wait, func(ctx context.Context) verdict {
		return r.sources.compare(ctx, source.URL, algo, sum)
	})
}

// compare reads an image to its end, and keeps nothing of it. A server that does not give it to the conductor may give it to the machine,
// but one that has just done so is failing.
func (s *sources) compare(ctx context.Context, source, algo, sum string) verdict {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	silence := time.AfterFunc(sourceWait, cancel)
	defer silence.Stop()
	heard := func() { silence.Reset(stallWait) }

	var connected atomic.Bool // for the latest request, because a redirect may lead where only the machines get
	trace := &httptrace.ClientTrace{
		GetConn: func(string) { connected.Store(false) },
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true); heard() },
	}
	_, wasServed := s.there.Load(servedKey + source)
	a, err := s.request(httptrace.WithClientTrace(ctx, trace), http.MethodGet, source)
	if err != nil {
		if (wasServed || connected.Load()) && !errors.Is(err, urlhosts.ErrNotListed) {
			return unchecked(source, "its server gave no answer")
		}
		return verdict{}
	}
	defer a.Body.Close()
	if isOutage(a) || wasServed && a.StatusCode != http.StatusOK {
		return unchecked(source, "its server says "+statusOf(a))
	}
	if a.StatusCode != http.StatusOK || a.Header.Get("Content-Encoding") != "" {
		return verdict{}
	}

	h, v := hashes[algo](), verdict{version: versionIn(a)}
	size, err := io.Copy(io.MultiWriter(h, onWrite(heard)), a.Body)
	if err != nil {
		v.broken, v.err = true, fmt.Errorf("image_source: %s: its download broke off after %d bytes, so its checksum is not known: "+
			"try again, or set image_download_source to local, which resumes a download", node.MaskURLs(source), size)
	} else if found := hex.EncodeToString(h.Sum(nil)); found != sum {
		v.err = fmt.Errorf(`image_source: %s: wrong checksum: wanted %s %s, found %s: correct the checksum, or put the right file there `+
			`(a named image takes a new file by "ferrite image create --replace")`, node.MaskURLs(source), algo, sum, found)
	}
	return v
}

// isOutage reports whether a server that the conductor reaches fails for now. A proxy answers alike for a host that it cannot reach.
func isOutage(a *http.Response) bool {
	proxy, _ := http.ProxyFromEnvironment(a.Request)
	busy := a.StatusCode == http.StatusTooManyRequests || a.StatusCode == http.StatusRequestTimeout
	return busy || a.StatusCode >= http.StatusInternalServerError && proxy == nil
}

func statusOf(a *http.Response) string {
	return fmt.Sprint(a.StatusCode, " ", http.StatusText(a.StatusCode))
}

// outageAt returns an error if the server of a file of sums fails for now.
func (s *sources) outageAt(ctx context.Context, file string) error {
	_, err := shared(ctx, &s.reads, "outage "+file, func(ctx context.Context) (asked bool, _ error) {
		a, err := s.request(ctx, http.MethodGet, file)
		if err != nil {
			return true, nil // the machine may reach it
		}
		defer a.Body.Close()
		if isOutage(a) {
			return true, unchecked(file, "its server says "+statusOf(a)).err
		}
		return true, nil
	})
	return err
}

func unchecked(source, why string) verdict {
	return verdict{broken: true, err: fmt.Errorf("image_source: %s: %s, so its checksum is not known: try again when the server works",
		node.MaskURLs(source), why)}
}

// onWrite is a writer that discards its input, and calls a function for each write.
type onWrite func()

func (f onWrite) Write(p []byte) (int, error) {
	f()
	return len(p), nil
}
