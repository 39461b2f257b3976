// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"time"

	"ferrite/deploy/imageserver/registry"
	"ferrite/internal/host/confined"
	"ferrite/internal/netutil/httprange"
	"ferrite/internal/netutil/urlhosts"
	"ferrite/internal/openstack"
	"ferrite/internal/text/redact"
)

const probeTimeout = 10 * time.Second

// transient marks an error that another attempt may not have.
type transient struct{ error }

func isTransient(err error) bool {
	return errors.As(err, &transient{}) || openstack.Temporary(err) || registry.Temporary(err)
}

// errRange says that the server does not send the requested range, usually because its file ends before it.
var errRange = errors.New("the file is empty or shorter than before")

func parseURL(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err == nil && ((u.Scheme == "http" || u.Scheme == "https") && u.Host != "" || u.Scheme == "file" && u.Host == "" && filepath.IsAbs(u.Path)) {
		return u, nil
	}
	return nil, errors.New("wanted an http://, https:// or file:/// URL")
}

// redacted is a URL for logs and errors: its user and query may hold credentials.
func redacted(text string) string {
	u, err := url.Parse(text)
	if err != nil {
		return "(malformed URL)"
	}
	u.User, u.RawQuery, u.Fragment = nil, "", ""
	return redact.URLs(u.String()) // without a scheme, a login is not parsed as one
}

// response is an open file at its source.
type response struct {
	io.ReadCloser
	offset    int64  // of the first byte of the body
	size      int64  // of the whole file, -1 = unknown
	validator string // ETag or date, "" = none
}

// originOf returns the origin of a URL's scheme, or nil. The cache may be nil.
func (c *Cache) originOf(source string) http.RoundTripper {
	if scheme, _, ok := strings.Cut(source, "://"); ok && c != nil {
		return c.cfg.Origins[scheme]
	}
	return nil
}

// FromOrigin returns the source of a disk image whose scheme is one of Config.Origins; false = it has another. The cache may be nil.
func (c *Cache) FromOrigin(s Source) (Source, bool) {
	s.origin = c.originOf(s.URL) != nil
	return s, s.origin
}

// request opens a URL. A local file ignores the header, as a server without ranges does.
func (c *Cache) request(ctx context.Context, source string, header http.Header) (*response, error) {
	client := c.client
	if origin := c.originOf(source); origin != nil {
		client = &http.Client{Transport: origin}
	} else if u, err := parseURL(source); err != nil {
		return nil, err
	} else if u.Scheme == "file" {
		f, info, err := confined.Open(u.Path, c.cfg.Folders)
		if err != nil {
			return nil, fmt.Errorf("%w; wanted a file below boot_folders on every conductor", err)
		}
		return &response{ReadCloser: f, size: info.Size(), validator: info.ModTime().UTC().String()}, nil
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, source, nil)
	if err != nil {
		return nil, err
	}
	maps.Copy(req.Header, header)
	res, err := httprange.Do(client.Do, req)
	if errors.Is(err, urlhosts.ErrNotListed) {
		return nil, errors.Unwrap(err)
	}
	if err != nil {
		return nil, transient{fmt.Errorf("the conductor cannot reach its server: %w", errors.Unwrap(err))} // the outer error repeats the query
	}
	r, err := interpret(res)
	if err != nil {
		res.Body.Close()
	}
	return r, err
}

func interpret(res *http.Response) (*response, error) {
	r := &response{ReadCloser: res.Body, size: res.ContentLength, validator: res.Header.Get("ETag")}
	if !strings.HasPrefix(r.validator, `"`) { // If-Range takes no weak ETag
		r.validator = res.Header.Get("Last-Modified")
	}
	refusal := fmt.Errorf("its server says %d %s", res.StatusCode, http.StatusText(res.StatusCode))
	switch code := res.StatusCode; {
	case code == http.StatusOK:
	case code == http.StatusPartialContent:
		var last int64
		r.size = -1
		if n, _ := fmt.Sscanf(res.Header.Get("Content-Range"), "bytes %d-%d/%d", &r.offset, &last, &r.size); n < 2 {
			return nil, fmt.Errorf("%w without a valid Content-Range", refusal)
		}
	case code == http.StatusRequestedRangeNotSatisfiable:
		return nil, errRange
	case code >= http.StatusInternalServerError, code == http.StatusTooManyRequests, code == http.StatusRequestTimeout:
		return nil, transient{refusal}
	default:
		return nil, refusal
	}
	if r.size > maxDiskSize {
		return nil, fmt.Errorf("it has %d bytes: wanted %d at most", r.size, maxDiskSize)
	}
	return r, nil
}

// probe is what a short request tells about a file.
type probe struct {
	head    []byte
	size    int64  // -1 = unknown
	version string // changes with the file

	versioned bool // the version has an ETag or a date besides the size
}

func (c *Cache) probe(source string) (probe, error) {
	if strings.HasPrefix(source, "file:") {
		return c.askProbe(source)
	}
	return c.probes.get(source, func() (probe, error) { return c.askProbe(source) })
}

func (c *Cache) askProbe(source string) (probe, error) {
	ctx, cancel := context.WithTimeout(c.ctx, probeTimeout)
	defer cancel()
	if id, ok := c.glanceID(source); ok {
		img, err := c.activeImage(ctx, id)
		return probe{size: img.Size}, err
	}
	r, err := c.request(ctx, source, http.Header{"Range": {fmt.Sprintf("bytes=0-%d", HeadSize-1)}})
	if err != nil {
		return probe{}, err
	}
	defer r.Close()
	head, err := io.ReadAll(io.LimitReader(r, HeadSize))
	if err != nil {
		return probe{}, transient{err}
	}
	return probe{head, r.size, fmt.Sprint(r.size, " ", r.validator), r.validator != ""}, nil
}
