// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"ferrite/internal/host/cpuarch"
)

// architectureWait is short, because a request waits for it and the source may be one that only machines reach.
const architectureWait = 3 * time.Second

// Architecture returns what the kernel or boot loader at a URL was built for; "" = it cannot be read from here, or does not say.
func (c *Cache) Architecture(source string) string {
	read := func() (probe, error) {
		ctx, cancel := context.WithTimeout(c.ctx, architectureWait)
		defer cancel()
		var p probe
		if r, err := c.request(ctx, source, http.Header{"Range": {fmt.Sprintf("bytes=0-%d", cpuarch.StartSize-1)}}); err == nil {
			defer r.Close()
			p.version = cpuarch.OfReader(r)
		}
		return p, nil
	}
	if strings.HasPrefix(source, "file:") {
		p, _ := read()
		return p.version
	}
	p, _ := c.probes.get("architecture of "+source, read)
	return p.version
}
