// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/deploy/imageserver"
	"ferrite/deploy/imageserver/registry"
	"ferrite/internal/diskimage"
	"ferrite/internal/netutil/urlhosts"
	"ferrite/internal/openstack/glance"
)

// Config holds the settings of a Cache.
type Config struct {
	Dir      string `setting:"image_cache_dir"` // created by the first download
	MaxBytes int64  `setting:"image_cache_size_mb*MB"`
	Streams  int    `setting:"image_streams"` // sent at full speed at the same time

	// ProjectHosts are the hosts that a download may be redirected to once it has begun at one of them.
	ProjectHosts []string `setting:"project_url_hosts"`

	Formats []string `setting:"permitted_image_formats"` // of disk images; see Formats

	MaxUnpacked int64 `setting:"image_unpack_max_mb*MB"` // bytes that a compressed image may hold; 0 = none is unpacked

	Servers  *imageserver.Servers // nil = no login, and the system's authorities
	Registry *registry.Client     // nil = none is read

	KeepFree int64           // bytes of the disk that the cache never takes
	Neighbor Neighbor        // nil = nothing gives way to images
	Folders  []string        // file:// URLs must lie below one of these
	InUse    func() []Source // images that must not be evicted; it must not call the Cache
	Glance   *glance.Client  // nil = there is none
	Logger   *slog.Logger

	Key []byte // the cluster key; with another one, what was built is built again

	// Origins fetch the disk images of further URL schemes. They get GET requests, and may ignore a Range.
	Origins map[string]http.RoundTripper
}

// ErrPending says that a file is still being downloaded, converted or verified.
var ErrPending = errors.New("not in the image cache yet")

// timing holds the pauses and deadlines, which tests shorten.
type timing struct {
	stall   time.Duration // a server may send nothing for this long
	retry   time.Duration // first pause after a broken download; it doubles
	failed  time.Duration // a failure is reported for this long before the next attempt
	unused  time.Duration // a job ends this long after its last caller has left
	trickle time.Duration // pause between the chunks of a queued stream
	slow    time.Duration // a client that needs longer for one chunk loses its slot

	version, patience, unversioned time.Duration // versionFresh, versionPatience and unversionedLife
}

// Cache stores images on disk by checksum.
type Cache struct {
	cfg        Config
	timing     timing
	client     *http.Client
	ctx        context.Context
	cancel     context.CancelFunc
	jobs       sync.WaitGroup
	converting chan struct{} // one token: conversions leave the other cores to the API
	streams    chan struct{} // one token for each stream at full speed
	probes     memo[probe]
	checksums  memo[string]
	contents   memo[diskimage.Content]
	versions   versions
	identities identities
	troubles   sync.Map // see Trouble

	downloaded, sent, open atomic.Int64

	mu      sync.Mutex // guards entries and their fields
	entries map[string]*entry
}

// entry is one folder of the cache.
type entry struct {
	key, dir          string
	project           string    // whose source the latest download of a disk image came from
	image             *Image    // nil = incomplete
	verified          time.Time // modification time of the file when this process verified it
	used              time.Time
	reserved, written int64 // bytes; they differ only while a job runs
	job               *job  // the latest one, nil = none
}

func (e *entry) busy() bool { return e.job != nil && e.job.ended.IsZero() }

// job fills or verifies an entry.
type job struct {
	source  string // URL; see attemptName
	done    chan struct{}
	waiters int
	unused  *time.Timer
	began   time.Time
	ended   time.Time
	image   Image
	err     error
}

// filler writes the file of an entry and describes it.
type filler func(context.Context, *entry) (Image, error)

// Open reads what an earlier process left in cfg.Dir.
func Open(cfg Config) (*Cache, error) {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	c := &Cache{
		cfg: cfg, entries: map[string]*entry{}, converting: make(chan struct{}, 1), streams: make(chan struct{}, max(cfg.Streams, 1)),
		client: &http.Client{Transport: cfg.Servers.Transport(&http.Transport{Proxy: http.ProxyFromEnvironment, DisableCompression: true, IdleConnTimeout: time.Minute})},
		timing: timing{stall: time.Minute, retry: time.Second, failed: 2 * time.Second, unused: 2 * time.Minute, trickle: 3 * time.Second, slow: 10 * time.Second},
	}
	c.versions.asked = map[string]*versionCheck{}
	c.client.CheckRedirect = urlhosts.List(cfg.ProjectHosts).CheckRedirect
	c.timing.version, c.timing.patience, c.timing.unversioned = versionFresh, versionPatience, unversionedLife
	c.rekeyAll()
	if err := c.load(); err != nil {
		return nil, fmt.Errorf("image_cache_dir: %w", err)
	}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	return c, nil
}

// Close stops all downloads. The next process resumes them.
func (c *Cache) Close() {
	c.mu.Lock()
	c.cancel()
	c.mu.Unlock()
	c.jobs.Wait()
	c.client.CloseIdleConnections()
}

// Stats are the figures of a Cache.
type Stats struct {
	Bytes      int64 // on disk or reserved
	Downloaded int64 // bytes read from sources
	Sent       int64 // bytes of images sent to machines
	Streams    int64 // being sent, queued ones included
}

// Stats reports the current figures.
func (c *Cache) Stats() Stats {
	s := Stats{Downloaded: c.downloaded.Load(), Sent: c.sent.Load(), Streams: c.open.Load()}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.entries {
		s.Bytes += e.reserved
	}
	return s
}

// await returns the file of a key, and has it filled if it is missing.
func (c *Cache) await(ctx context.Context, key, source string, wait time.Duration, fill filler) (Image, error) {
	timeout := time.NewTimer(wait)
	defer timeout.Stop()
	for {
		j, img, err := c.join(key, source, fill)
		if j == nil {
			return img, err
		}
		select {
		case <-j.done:
		case <-timeout.C:
			err = ErrPending
		case <-ctx.Done():
			err = ctx.Err()
		}
		c.leave(j)
		if err != nil {
			return Image{}, err
		}
		if j.err == nil || j.failedFor(source) {
			return j.image, j.err
		}
	}
}

// failedFor reports whether an ended job's error applies to a source: another mirror of the same image may work.
func (j *job) failedFor(source string) bool {
	return j.err != nil && j.source == source && !errors.Is(j.err, context.Canceled)
}

// join returns either a job to wait for or the result.
func (c *Cache) join(key, source string, fill filler) (*job, Image, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.ctx.Err(); err != nil {
		return nil, Image{}, err
	}
	e := c.entry(key)
	e.used = time.Now()
	switch {
	case e.busy():
	case e.intact():
		return nil, *e.image, nil
	case e.job != nil && e.job.failedFor(source) && time.Since(e.job.ended) < c.timing.failed:
		return nil, Image{}, e.job.err
	default:
		c.start(e, source, fill)
	}
	e.job.waiters++
	e.job.unused.Stop()
	return e.job, Image{}, nil
}

func (c *Cache) leave(j *job) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if j.waiters--; j.waiters == 0 && j.ended.IsZero() {
		j.unused.Reset(c.timing.unused)
	}
}

// start runs a job. The caller holds mu.
func (c *Cache) start(e *entry, source string, fill filler) {
	ctx, cancel := context.WithCancel(c.ctx)
	j := &job{source: source, began: time.Now(), done: make(chan struct{}), unused: time.AfterFunc(c.timing.unused, cancel)}
	e.job = j
	stored := e.image
	c.jobs.Go(func() {
		defer cancel()
		img, modified, err := c.complete(ctx, e, stored, fill)
		size := diskUsage(e.dir)
		c.mu.Lock()
		defer c.mu.Unlock()
		e.reserved, e.written = size, size
		if err == nil {
			e.image, e.verified = &img, modified
		} else {
			err = cmp.Or(ctx.Err(), err)
		}
		j.image, j.err, j.ended = img, err, time.Now()
		j.unused.Stop()
		close(j.done)
	})
}
