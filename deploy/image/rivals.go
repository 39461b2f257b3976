// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"fmt"
	"net/url"
	"time"
)

// An entry is found by its checksum, which anybody can name with a server of their own. Such a server must not keep the file from those
// that name a good one (A6).

// crawlBytes is the least that a download must fetch within timing.crawl while a caller with another server waits.
const crawlBytes = 1 << 20

// meet notes a caller that waits for a running job.
func (j *job) meet(source string) {
	a, errA := url.Parse(j.source)
	b, errB := url.Parse(source)
	if errA == nil && errB == nil && a.Host != b.Host {
		j.rivaled.Store(true)
	}
}

// giveWay ends a download that crawls while another server could deliver the file.
func (t *transfer) giveWay() error {
	span := time.Since(t.measured)
	if span < t.cache.timing.crawl {
		return nil
	}
	got := t.fetched
	t.measured, t.fetched = time.Now(), 0
	t.cache.mu.Lock()
	j := t.entry.job
	t.cache.mu.Unlock()
	if got >= crawlBytes || j == nil || !j.rivaled.Load() {
		return nil
	}
	return fmt.Errorf("its server sent only %d bytes in %.0f s, and another one has the same file: try again, or name a faster server", got, span.Seconds())
}
