// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
)

const (
	maxWait = 60 // seconds of Prefer: wait; the server cannot see that a waiting client has gone

	// A waiting request rests pollRest times as long as its last run took, so an expensive list cannot occupy a core.
	pollRest    = 20
	maxPollRest = 2 * time.Second
)

// preferredWait reads the seconds of "Prefer: wait=N". RFC 7240 has servers ignore preferences that they do not understand.
func preferredWait(lines [][]byte) int {
	for _, line := range lines {
		for item := range strings.SplitSeq(string(line), ",") {
			item, _, _ = strings.Cut(item, ";")
			name, value, _ := strings.Cut(item, "=")
			if !strings.EqualFold(strings.TrimSpace(name), "wait") {
				continue
			}
			seconds, err := strconv.ParseUint(strings.Trim(value, "\" \t"), 10, 16)
			if err != nil && !errors.Is(err, strconv.ErrRange) {
				return 0
			}
			return int(min(seconds, maxWait))
		}
	}
	return 0
}

// longPoll serves Prefer: wait. The request has been answered once; it runs again after commits until the answer differs or the time is
// up. Each run authenticates and confirms the replica like a new request.
func (s *Server) longPoll(r *request) error {
	seconds := preferredWait(r.ctx.Request.Header.PeekAll("Prefer"))
	if seconds == 0 || s.cfg.Changes == nil || r.validator.once || r.route == nil || r.route.local {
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
	if err := s.pacer.join(project); err != nil {
		return err
	}
	defer s.pacer.leave(project)
	ctx, cancel := context.WithTimeout(s.life, time.Duration(seconds)*time.Second)
	defer cancel()
	tag, sum := r.validator.tag, xxhash.Sum64(r.ctx.Response.Body())
	for {
		seen, began := s.pacer.now(), time.Now()
		r.dropAnswer()
		if err := s.answerTagged(r); err != nil || !r.plainRead() || r.validator.tag != tag {
			return err
		}
		if !strings.HasPrefix(tag, "W/") && xxhash.Sum64(r.ctx.Response.Body()) != sum { // a node's version omits reservation and conductor (P7)
			r.validator.volatile = true
			return nil
		}
		if ctx.Err() != nil || s.leaving.Load() {
			return nil
		}
		r.dropAnswer()
		select {
		case <-ctx.Done():
		case <-time.After(min(pollRest*time.Since(began), maxPollRest)):
		}
		select {
		case <-ctx.Done():
		case <-seen.outdated[s.pacer.group()]:
		}
	}
}

// dropAnswer frees the memory and the work slot that the last run of a request holds.
func (r *request) dropAnswer() {
	r.leave()
	r.ctx.Response.SwapBody(nil)
	r.parts, r.page = nil, nil
	r.ctx.Response.Header.Del(HeaderStale)
	r.ctx.Response.Header.Del("Content-Encoding")
}
