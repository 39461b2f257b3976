// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"sync"
	"time"

	"ferrite/deploy/image"
)

// This file lets the nodes of one request or job share one reading of an image, and notices when its file is replaced.

const (
	verdictLife  = time.Hour       // how long a request or job may rely on a reading
	readingIdle  = 2 * time.Minute // a reading ends this long after the last question about it
	mostRequests = 4096            // that one reading remembers
)

// fileVersion is what a server says about a file without sending it. The zero value says that it has not offered the file.
type fileVersion struct {
	size string
	date string // its ETag and Last-Modified; "" = it sends neither
}

func (v fileVersion) offered() bool { return v.size != "" }

func versionIn(a *http.Response) fileVersion {
	return fileVersion{size: fmt.Sprint(a.ContentLength), date: a.Header.Get("ETag") + a.Header.Get("Last-Modified")}
}

// version asks by GET, because other methods may get other headers.
func (s *sources) version(ctx context.Context, source string) fileVersion {
	ctx, cancel := context.WithTimeout(ctx, sourceWait)
	defer cancel()
	a, err := s.request(ctx, http.MethodGet, source)
	if err != nil {
		return fileVersion{}
	}
	defer a.Body.Close()
	if a.StatusCode != http.StatusOK {
		return fileVersion{}
	}
	return versionIn(a)
}

// verdict is the result of reading an image.
type verdict struct {
	version fileVersion
	err     error // why the image cannot be used; nil = nothing is known against it
	broken  bool  // the server has failed, or the download has broken off
}

// outdatedBy reports whether the server has another file now. Its silence changes no verdict.
func (v verdict) outdatedBy(now fileVersion) bool { return now.offered() && now != v.version }

// reading is one pass over an image.
type reading struct {
	requests map[string]bool // the IDs of those that rely on it
	idle     *time.Timer
	done     chan struct{} // closed when the fields below are set

	verdict
	openUntil time.Time // for other requests
}

func (r *reading) ended() bool {
	select {
	case <-r.done:
		return true
	default:
		return false
	}
}

func (r *reading) serves(request string) bool {
	return !r.ended() || r.requests[request] || time.Now().Before(r.openUntil)
}

// readings has the latest reading of each image.
type readings struct {
	mu     sync.Mutex // also guards their requests
	latest map[image.Source]*reading
}

// verdictOn returns the verdict of read on an image. If it has not ended after wait, the reading goes on for the next call.
func (s *sources) verdictOn(ctx context.Context, img image.Source, request string, wait time.Duration, read func(context.Context) verdict) (ended bool, _ error) {
	r, isPast := s.join(img, request, nil, read)
	if isPast {
		now, _ := shared(ctx, &s.reads, fmt.Sprintf("version since %d of %s", r.openUntil.UnixNano(), img.URL), func(ctx context.Context) (fileVersion, error) {
			return s.version(ctx, img.URL), nil
		})
		if !r.outdatedBy(now) {
			return true, r.err
		}
		r, _ = s.join(img, request, r, read)
	}

	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	select {
	case <-r.done:
		return true, r.err
	case <-ctx.Done():
		return false, nil
	}
}

// join returns the reading that serves a request, and whether that has ended. It starts one if there is none but the outdated one.
func (s *sources) join(img image.Source, request string, outdated *reading, read func(context.Context) verdict) (_ *reading, isPast bool) {
	s.readings.mu.Lock()
	defer s.readings.mu.Unlock()
	r := s.readings.latest[img]
	if r == nil || r == outdated || !r.serves(request) {
		earlier := r
		r = s.startReading(img, read)
		if earlier != nil && len(earlier.requests) < mostRequests {
			maps.Copy(r.requests, earlier.requests)
		}
	}

	if request != "" && len(r.requests) <= mostRequests {
		r.requests[request] = true
	}
	r.idle.Reset(readingIdle)
	return r, r.ended()
}

// startReading makes a new reading the latest one. The caller holds the lock.
func (s *sources) startReading(img image.Source, read func(context.Context) verdict) *reading {
	all, r := &s.readings, &reading{requests: map[string]bool{}, done: make(chan struct{})}
	forget := func() {
		all.mu.Lock()
		defer all.mu.Unlock()
		if all.latest[img] == r {
			delete(all.latest, img)
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	r.idle = time.AfterFunc(readingIdle, func() {
		if !r.ended() {
			forget()
			cancel()
		}
	})
	if all.latest == nil {
		all.latest = map[image.Source]*reading{}
	}
	all.latest[img] = r

	go func() {
		defer cancel()
		began, v := time.Now(), read(ctx)
		if v.broken || v.version.offered() && v.outdatedBy(s.version(ctx, img.URL)) {
			if again := read(ctx); again.version.offered() {
				v = again
			}
		}

		// A client that repeats its request under a new ID must not find each long reading just closed. Only a date shows a new file.
		r.verdict, r.openUntil = v, time.Now()
		if v.version.date != "" && !v.broken {
			r.openUntil = r.openUntil.Add(min(time.Since(began), readingIdle))
		}
		close(r.done)
		time.AfterFunc(verdictLife, forget)
	}()
	return r
}
