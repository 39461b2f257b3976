// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"
)

const (
	// versionFresh is short, so that a kernel and a ramdisk that are replaced together are also served together.
	versionFresh = 2 * time.Second
	// versionPatience is how long a cached copy waits for its source to say that there is no newer one.
	versionPatience = 3 * time.Second
	// unversionedLife is how long a copy is used if its server sends neither an ETag nor a date.
	unversionedLife = 10 * time.Minute
)

// versions remembers the latest question to each source, so that a thousand machines that boot at once cause one.
type versions struct {
	mu    sync.Mutex
	asked map[string]*versionCheck
}

// versionCheck is one question. Its other fields may be read once done is closed.
type versionCheck struct {
	began time.Time
	done  chan struct{}

	probe probe
	err   error
	until time.Time
}

func (v *versionCheck) outdated() bool {
	select {
	case <-v.done:
		return time.Now().After(v.until)
	default:
		return false
	}
}

// checkVersion returns a recent or running question to a source. A source that was slow to fail is left alone for longer.
func (c *Cache) checkVersion(source string) *versionCheck {
	c.versions.mu.Lock()
	defer c.versions.mu.Unlock()
	if v := c.versions.asked[source]; v != nil && !v.outdated() {
		return v
	}
	maps.DeleteFunc(c.versions.asked, func(_ string, v *versionCheck) bool { return v.outdated() })
	v := &versionCheck{began: time.Now(), done: make(chan struct{})}
	c.versions.asked[source] = v
	go func() { // it ends with the cache's context
		defer close(v.done)
		v.probe, v.err = c.askProbe(source)
		v.until = time.Now().Add(c.timing.version)
		if v.err != nil {
			v.until = v.until.Add(3 * time.Since(v.began))
		}
	}()
	return v
}

// Current returns a copy of the file that a URL names now, such as a kernel. While the source is slow or down, the last copy stands in.
// After wait it returns ErrPending and the download continues.
func (c *Cache) Current(ctx context.Context, source string, wait time.Duration) (Image, error) {
	if id, ok := c.glanceID(source); ok {
		return c.glanceFile(ctx, id, wait)
	}
	r := fileRecipe(source, "")
	// Another login or query may be another file, or none. Copies are found by this name, so it must be no URL that a user could give.
	r.Name = fmt.Sprintf("copy %.16x of %s", sha256.Sum256([]byte(source)), r.Name)
	fill := func(ctx context.Context, e *entry) (Image, error) { return c.build(ctx, e, r) }
	if key := c.arriving(r.Name); key != "" {
		return c.await(ctx, key, r.Name, wait, fill)
	}
	last, v := c.builtKey(r.Name), c.checkVersion(source)
	var impatient <-chan time.Time
	if last != "" {
		impatient = time.After(time.Until(v.began.Add(c.timing.patience)))
	}
	select {
	case <-v.done:
	case <-impatient:
	case <-ctx.Done():
		return Image{}, ctx.Err()
	}
	select {
	case <-v.done:
	default:
		return c.await(ctx, last, r.Name, wait, fill)
	}
	switch {
	case v.err == nil:
		return c.await(ctx, c.currentKey(r.Name, v.probe, last), r.Name, wait, fill)
	case last != "" && isTransient(v.err):
		return c.await(ctx, last, r.Name, wait, fill)
	default:
		return Image{}, fmt.Errorf("%s: %w", redacted(source), v.err)
	}
}

// arriving returns the key of a copy that is being downloaded, or that has been here for less time than its download took. Callers take
// it without a question: a server that dates each answer anew would otherwise start one download after the other, and serve nobody.
func (c *Cache) arriving(name string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	for key, e := range c.entries {
		if j := e.job; j != nil && j.source == name && (e.busy() || j.err == nil && time.Since(j.ended) < j.ended.Sub(j.began)) {
			return key
		}
	}
	return ""
}

// currentKey names the entry of a file's present version. Without an ETag or a date only the age of a copy can show a change.
func (c *Cache) currentKey(name string, p probe, last string) string {
	if p.versioned {
		return c.recipeKey(name, p.version, string(p.head))
	}
	key := c.recipeKey(name, p.version, string(p.head), "unversioned")
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.entries[key]; key == last && e != nil && !e.busy() && !e.verified.IsZero() && time.Since(e.verified) > c.timing.unversioned {
		e.image = nil // the next caller fills the entry again
	}
	return key
}

// Unavailable reports whether an error means that the file cannot be had here, as opposed to not yet, or no longer wanted.
func Unavailable(err error) bool {
	return err != nil && !errors.Is(err, ErrPending) && !errors.Is(err, context.Canceled)
}
