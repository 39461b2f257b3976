// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"ferrite/deploy/image"
	"ferrite/internal/urlhosts"
	"ferrite/node"
)

const (
	sourceWait  = 5 * time.Second  // for a server's answer
	sourceKnown = 30 * time.Second // how long a successful check is cached: many machines fetch the same file
)

// sources asks servers whether they have what machines are to fetch.
type sources struct {
	local *image.Cache // reads file:// URLs; nil = the site serves them
	hosts urlhosts.List
	web   http.RoundTripper // nil = the default one
	there sync.Map          // the URLs that were found lately
	reads sync.Map          // see shared
}

// CheckSources reports missing files that a node must fetch, before its machine is touched. Only an explicit response counts: a server that
// does not answer the conductor may answer the machine.
func (r *runner) CheckSources(ctx context.Context, n *node.Node, image bool) error {
	if len(r.cfg.MACs(n.UUID)) == 0 {
		return fmt.Errorf("the node has no port: a machine that boots from the network is known by the address of its card. Wanted: baremetal port create MAC --node %s", n.UUID)
	}
	if err := r.cfg.checkAgentBoot(n, "deploy"); err != nil {
		return err
	}
	if err := r.cfg.checkAgentArch(n, false); err != nil {
		return err
	}
	kernel, ramdisk := r.cfg.AgentFiles(n, false)
	files := map[string]string{"deploy_kernel": kernel, "deploy_ramdisk": ramdisk}
	if r.cfg.bootsMedia(n) {
		if err := r.checkAgentMedia(ctx, n, false); err != nil {
			return err
		}
		clear(files)
	}
	if _, cached := r.cfg.cachedImage(n); image && cached {
		if err := r.checkCache(n); err != nil {
			return err
		}
	} else if image {
		files["image_source"] = str(n.InstanceInfo, "image_source")
		_, files["checksum file"] = checksum(n.InstanceInfo)
	}
	if drive := str(n.InstanceInfo, "configdrive"); image && strings.HasPrefix(drive, "http") { // fetched only after the disk is written
		files["configdrive"] = drive
	}
	answers := make(chan error, len(files))
	for key, source := range files {
		go func() { answers <- r.sources.check(ctx, key, source) }()
	}
	var missing error
	if files["image_source"] != "" {
		if _, err := r.sources.examined(ctx, n, r.cfg.Formats); err != nil {
			missing = fmt.Errorf("%w; nothing was done to the machine", err)
		}
	}
	for range files {
		missing = cmp.Or(<-answers, missing)
	}
	if missing == nil && image {
		if err := r.checkContent(n, r.examineImage(ctx, n), nil); err != nil {
			return fmt.Errorf("%w; nothing was done to the machine", err)
		}
		return r.checkDrive(ctx, n, true)
	}
	return missing
}

func (s *sources) check(ctx context.Context, key, source string) error {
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
	if err := s.checkPrivate(key, source); err != nil || foundLately {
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
