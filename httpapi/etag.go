// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bytes"
	"net/http"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"

	"ferrite/httpapi/wire"
	"ferrite/node"
	"ferrite/policy"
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

func hashTag(sum uint64) string { return `W/"` + strconv.FormatUint(sum, 16) + `"` }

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
		r.validator.tag = hashTag(xxhash.Sum64(r.ctx.Response.Body()))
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
