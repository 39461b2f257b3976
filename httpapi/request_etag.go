// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bytes"
	"cmp"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"ferrite/httpapi/internal/listcache"
	"ferrite/httpapi/internal/watch"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// There are two kinds of ETag. A record has a strong one, its version, which If-Match takes. Every other answer has a weak one, a hash.

// varies names the request headers that change an answer but not the version of its record.
const varies = wire.HeaderVersion + ", " + wire.HeaderStandard + ", " + wire.HeaderExtensions

// validator holds the version information that a handler sets for its response.
type validator struct {
	tag      string // "" = the body is hashed
	volatile bool   // the body shows something that the tag does not cover: no 304
	once     bool   // the handler has called the node's owner: it must not run again for Prefer: wait
}

func versionTag(version uint64) string { return `"` + strconv.FormatUint(version, 10) + `"` }

// etag tags an answer with the node's version, which counts outer changes (P7).
func (r *request) etag(n *node.Node) { r.validator.tag = versionTag(n.Outer) }

// hasTag reports whether a header such as If-Match lists a tag. The weak comparison ignores W/ (RFC 9110, section 8.8.3.2).
func (r *request) hasTag(header, tag string, weak bool) bool {
	if weak {
		tag = strings.TrimPrefix(tag, "W/")
	}
	for _, line := range r.ctx.Request.Header.PeekAll(header) {
		for item := range bytes.SplitSeq(line, []byte(",")) {
			if item = bytes.TrimSpace(item); weak {
				item = bytes.TrimPrefix(item, []byte("W/"))
			}
			if string(item) == tag || string(item) == "*" {
				return true
			}
		}
	}
	return false
}

// clientHasAnswer reports whether If-None-Match names the answer's tag.
func (r *request) clientHasAnswer() bool { return r.hasTag("If-None-Match", r.validator.tag, true) }

// plainRead reports whether the answer is that of a successful GET, and no stream.
func (r *request) plainRead() bool {
	return r.ctx.IsGet() && r.ctx.Response.StatusCode() == http.StatusOK && !r.ctx.Response.IsBodyStream() && !r.ctx.Hijacked()
}

// answerTagged runs the request once, and hashes the answer if the handler gave it no tag.
func (s *Server) answerTagged(r *request) error {
	r.validator, r.precondition = validator{}, node.Precondition{}
	r.who, r.view.Redact, r.view.MayWrite = policy.Principal{}, nil, nil
	r.view.Conductor, r.view.Confirmed, r.view.Health = s.ownerOf, s.cfg.Confirmed, s.cfg.SensorHealth
	err := s.answer(r)
	if err == nil && r.validator.tag == "" && r.plainRead() {
		r.validator.tag = listcache.WeakTag(xxhash.Sum64(r.ctx.Response.Body()))
	}
	return err
}

// answerConditional adds ETag, 304 and long polling to every route.
func (s *Server) answerConditional(r *request) error {
	err := s.answerTagged(r)
	if err == nil && r.plainRead() {
		err = s.longPoll(r)
	}
	if err != nil || r.validator.tag == "" {
		return err
	}
	r.header("ETag", r.validator.tag)
	if !r.plainRead() {
		return nil
	}
	r.ctx.Response.Header.Add("Vary", varies)
	switch {
	case r.validator.volatile:
		r.header("Cache-Control", "no-store")
	case r.clientHasAnswer():
		r.empty(http.StatusNotModified)
	}
	return nil
}

// longPoll serves Prefer: wait. The request has been answered once; it runs again after commits until the answer differs or the time is
// up. Each run authenticates and confirms the replica like a new request.
func (s *Server) longPoll(r *request) error {
	seconds := watch.PreferredWait(r.ctx.Request.Header.PeekAll("Prefer"))
	if seconds == 0 || r.validator.once || r.route == nil || r.route.local {
		return nil
	}
	r.header("Preference-Applied", "wait="+strconv.Itoa(seconds))
	if len(r.ctx.Request.Header.Peek("If-None-Match")) > 0 && !r.clientHasAnswer() {
		return nil
	}
	project := r.who.Project
	if r.user == "" && s.auth.Required { // a public route: its callers must not take the places of the system scope
		project = "anonymous callers"
	}
	tag, sum := r.validator.tag, xxhash.Sum64(r.ctx.Response.Body())
	var failed error
	began := time.Now()
	refused := s.watches.Poll(project, time.Duration(seconds)*time.Second, func() bool {
		r.dropAnswer()
		if failed = s.answerTagged(r); failed != nil || !r.plainRead() || r.validator.tag != tag {
			return true
		}
		changed := !strings.HasPrefix(tag, "W/") && xxhash.Sum64(r.ctx.Response.Body()) != sum // a node's version omits reservation and conductor (P7)
		r.validator.volatile = r.validator.volatile || changed
		return changed
	}, r.dropAnswer)
	r.polled = time.Since(began)
	return cmp.Or(refused, failed)
}

// dropAnswer frees the memory and the work slot that the last run of a request holds.
func (r *request) dropAnswer() {
	r.leave()
	r.ctx.Response.SwapBody(nil)
	r.parts, r.page = nil, nil
	r.ctx.Response.Header.Del(HeaderStale)
	r.ctx.Response.Header.Del("Content-Encoding")
}
