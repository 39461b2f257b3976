// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"time"

	"ferrite/deploy/image"
	"ferrite/internal/netutil/urlhosts"
	"ferrite/node"
)

const (
	sourceWait  = 5 * time.Second  // for a server's answer
	sourceKnown = 30 * time.Second // how long a successful check is cached: many machines fetch the same file
)

// servedKey marks the URLs in sources.there of which the conductor has read the start.
const servedKey = "served "

// sources asks servers whether they have what machines are to fetch.
type sources struct {
	local *image.Cache // reads file:// URLs; nil = the site serves them
	hosts urlhosts.List
	web   http.RoundTripper // nil = the default one
	there sync.Map          // the URLs that were found lately
	reads sync.Map          // see shared

	readings readings
}

func (c Config) sources() *sources {
	return &sources{local: c.Cache, hosts: c.ProjectHosts, web: c.transport()}
}

// Finder returns a function that reports a file which its server is known to lack. Only an explicit response counts: a server that
// does not answer the conductor may answer the machine or its BMC.
func (c Config) Finder() func(context.Context, node.File) error { return c.sources().find }

func (s *sources) find(ctx context.Context, f node.File) error {
	key, source := f.Key, f.Value
	if id := node.GlanceID(source); id != "" && s.local.CallsGlance() {
		return s.local.Reachable(image.GlanceURL(id))
	}
	u, err := url.Parse(source)
	if err == nil && u.Scheme == "file" && s.local != nil {
		return s.local.Reachable(source)
	}
	if err != nil || u.Scheme != "http" && u.Scheme != "https" {
		return nil //nolint:nilerr // ValidateImage and the boot server say what is wrong with it
	}
	_, foundLately := s.there.Load(source)
	if err := s.checkPrivate(f); err != nil || foundLately {
		return err
	}
	status, _, err := s.ask(ctx, http.MethodHead, source)
	if status >= http.StatusBadRequest { // machines send GET, and some servers and signed URLs know nothing else
		status, _, err = s.ask(ctx, http.MethodGet, source)
	}
	if errors.Is(err, urlhosts.ErrNotListed) {
		return fmt.Errorf("%s: %s: %w; nothing was done to the machine", key, node.MaskURLs(source), errors.Unwrap(err))
	}
	if isMissing(status) {
		return fmt.Errorf("%s: %s says %d %s: wanted a file there; nothing was done to the machine", key, node.MaskURLs(u.String()), status, http.StatusText(status))
	}
	if status != 0 {
		s.found(source)
	}
	return nil
}

// found remembers a successful check for a while. Signed URLs differ for each deployment, so entries must not stay.
func (s *sources) found(key string) {
	if _, known := s.there.LoadOrStore(key, true); !known {
		time.AfterFunc(sourceKnown, func() { s.there.Delete(key) })
	}
}

func isMissing(status int) bool { return status == http.StatusNotFound || status == http.StatusGone }

// ask asks a server about a file, and reads none of it. With an error the status is 0; size -1 is an unknown size.
func (s *sources) ask(ctx context.Context, method, source string) (status int, size int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, sourceWait)
	defer cancel()
	a, err := s.request(ctx, method, source)
	if err != nil {
		return 0, -1, err
	}
	_ = a.Body.Close()
	return a.StatusCode, a.ContentLength, nil
}

// transport has the site's authorities and login.
func (c Config) transport() http.RoundTripper {
	return c.Servers.Transport(&http.Transport{Proxy: http.ProxyFromEnvironment, IdleConnTimeout: time.Minute, ForceAttemptHTTP2: true})
}

// request is the one way in which the driver reads from a source.
func (s *sources) request(ctx context.Context, method, source string) (*http.Response, error) {
	q, err := http.NewRequestWithContext(ctx, method, source, nil)
	if err != nil {
		return nil, err
	}
	return (&http.Client{Transport: s.web, CheckRedirect: s.hosts.CheckRedirect}).Do(q)
}
