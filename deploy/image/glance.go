// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"strings"
	"time"

	"ferrite/internal/netutil/httprange"
	"ferrite/internal/openstack"
	"ferrite/internal/openstack/glance"
	"ferrite/internal/sched/ctxtime"
)

// The cache reads Glance with the conductors' account, so its callers must check who may have an image. Get takes one only from FromGlance,
// and File never does. An image's data never changes, so a cached copy needs no question to Glance.

const glanceScheme = "glance://"

// GlanceURL is the name of a Glance image for Current, Build and Reachable.
func GlanceURL(id string) string { return glanceScheme + id }

// FromGlance is the source of a disk image in Glance, with the checksum and the size that Glance has given; either may be zero.
func FromGlance(id, checksum string, size int64) Source {
	return Source{URL: GlanceURL(id), Checksum: checksum, glance: true, size: size}
}

// glanceKey names the entry of a disk image in Glance. No source with a URL reaches it, whatever checksum it names.
func (s Source) glanceKey() string { return versionKey("file", "in Glance", s.URL, s.Checksum) }

// CallsGlance reports whether the cache has a Glance to read from. The cache may be nil.
func (c *Cache) CallsGlance() bool { return c != nil && c.cfg.Glance != nil }

func (c *Cache) glanceID(source string) (string, bool) {
	id, ok := strings.CutPrefix(source, glanceScheme)
	return id, ok && c.CallsGlance()
}

// Trouble returns why the running download of a Glance image is being tried again; "" = it is not.
func (c *Cache) Trouble(source string) string {
	found, _ := c.troubles.Load(source)
	text, _ := found.(string)
	return text
}

func (c *Cache) activeImage(ctx context.Context, id string) (glance.Image, error) {
	img, err := c.cfg.Glance.Show(ctx, id)
	if err != nil {
		return img, err
	}
	return img, img.Usable()
}

// downloadGlance is download for a Glance image, whose checksum it returns. It keeps trying until there has been no progress for
// glance.retry_timeout.
func (c *Cache) downloadGlance(ctx context.Context, e *entry, id, path string) (string, error) {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return "", err
	}
	defer f.Close()
	var img glance.Image
	t := transfer{cache: c, entry: e, source: GlanceURL(id), file: f, offset: diskUsage(path)}
	inherited := t.offset > 0
	t.request = func(ctx context.Context, _ string, header http.Header) (r *response, err error) {
		if img, err = c.activeImage(ctx, id); err != nil {
			return nil, err
		}
		if inherited && img.Sum() == "" { // nothing would show that a crash has damaged the first part
			header = nil
		}
		r, err = c.openGlance(ctx, img, header)
		inherited = inherited && err != nil
		return r, err
	}
	defer c.troubles.Delete(t.source)
	began, furthest := time.Now(), t.offset
	for progress, pause := began, c.timing.retry; ; pause = min(2*pause, 10*c.timing.retry) {
		if err = t.attempt(ctx); err == nil {
			return img.Sum(), f.Close()
		}
		if t.offset > furthest {
			furthest, progress, pause = t.offset, time.Now(), c.timing.retry
		}
		again, left := isTransient(err), c.cfg.Glance.Patience()-time.Since(progress)
		if errors.As(err, &transient{}) {
			err = fmt.Errorf("Glance's answer to GET /images/%s/file broke off: %w", id, err)
		}
		if !again || left <= 0 {
			if t.offset == 0 || !again && ctx.Err() == nil {
				_ = os.Remove(path) // nothing to resume
			}
			// The text alone: a stalled call wraps context.Canceled, which callers would take for the end of this job.
			return "", fmt.Errorf("the download failed after %d bytes and %.0f s: %s", t.offset, time.Since(began).Seconds(), err.Error())
		}
		c.troubles.Store(t.source, err.Error())
		if !ctxtime.Sleep(ctx, min(pause, left)) {
			return "", ctx.Err()
		}
		c.cfg.Logger.Warn("the download of an image has failed and is tried again", "source", t.source, "bytes", t.offset, "error", err)
	}
}

func (c *Cache) openGlance(ctx context.Context, img glance.Image, header http.Header) (*response, error) {
	res, err := c.cfg.Glance.Open(ctx, img.ID, header)
	if status := openstack.Status(err); status == http.StatusRequestedRangeNotSatisfiable || header.Get("Range") != "" && httprange.Refuses(status) {
		return nil, errRange
	}
	if err != nil {
		return nil, err
	}
	r, err := interpret(res)
	if err != nil {
		res.Body.Close()
		return nil, err
	}
	r.size, r.validator = max(r.size, img.Size), "" // an answer without a length may end early
	return r, nil
}

// glanceFile returns an unchanged and verified copy of a Glance image, such as a kernel.
func (c *Cache) glanceFile(ctx context.Context, id string, wait time.Duration) (Image, error) {
	name := "copy of " + GlanceURL(id)
	return c.await(ctx, c.recipeKey(name), name, wait, func(ctx context.Context, e *entry) (Image, error) {
		return e.resume(func() (Image, error) {
			path := e.path(partialFile)
			sum, err := c.downloadGlance(ctx, e, id, path)
			if err != nil {
				return Image{}, err
			}
			size := diskUsage(path)
			if err := verifyFile(path, sum); err != nil {
				if os.Remove(path) == nil { // the next try starts over
					c.wrote(e, -size)
				}
				return Image{}, fmt.Errorf("%s: %w", GlanceURL(id), err)
			}
			return Image{Source: name, Size: size}, os.Rename(path, e.path(imageFile))
		})
	})
}

// downloadInput downloads an input of a recipe. One from Glance is a copy of the file that network boots and other recipes use.
func (c *Cache) downloadInput(ctx context.Context, e *entry, source, path string) error {
	id, ok := c.glanceID(source)
	if !ok {
		return c.download(ctx, e, source, path, c.request)
	}
	img, err := c.glanceFile(ctx, id, math.MaxInt64)
	if err != nil {
		return err
	}
	from, err := os.Open(img.Path)
	if err != nil {
		return err
	}
	defer from.Close()
	to, err := os.Create(path)
	if err != nil {
		return err
	}
	_, err = io.Copy(quotaWriter{c, e, to}, contextReader{ctx, from})
	return errors.Join(err, to.Close())
}
