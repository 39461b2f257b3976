// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"cmp"
	"context"
	"maps"
	"regexp"
	"slices"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"ferrite/console/stream"
	"ferrite/node"
)

const (
	maxMatches  = 100     // lines of one console
	matchBudget = 2 << 20 // bytes of matching lines from one conductor; further matches are only counted
)

// List returns the consoles of nodes. It first asks for states and matches, and then for the screens of the consoles that it shows.
func (s *Service) List(ctx context.Context, conductors []string, nodes []*node.Node, q stream.Query) stream.Listing {
	all, byUUID, missing := make([]*stream.Summary, len(nodes)), map[string]*stream.Summary{}, map[string]error{}
	for i, n := range nodes {
		all[i] = &stream.Summary{
			UUID: n.UUID, Name: n.Name, Conductor: s.cfg.Peers.Owner(n), State: stream.Disabled, Lines: []string{}, Matches: []stream.Line{},
		}
		if byUUID[n.UUID] = all[i]; n.ConsoleEnabled {
			all[i].State = stream.Opening
		}
	}
	collect := func(requests map[string]request) {
		maps.DeleteFunc(requests, func(to string, _ request) bool { return missing[to] != nil })
		replies, failed := s.gather(ctx, requests)
		maps.Copy(missing, failed)
		for _, r := range replies {
			for _, found := range r.Summaries {
				merge(byUUID[found.UUID], found)
			}
		}
	}
	if q.Grep != "" && !q.Since.IsZero() {
		collect(toAll(conductors, request{Op: opGrep, Nodes: slices.Collect(maps.Keys(byUUID)), Query: q}))
		q.Grep = ""
	}
	collect(toOwners(all, stream.Query{Grep: q.Grep}))
	all = slices.DeleteFunc(all, func(c *stream.Summary) bool { return c.State == stream.Disabled && c.MatchCount == 0 })
	slices.SortStableFunc(all, func(a, b *stream.Summary) int {
		return cmp.Or(min(b.MatchCount, 1)-min(a.MatchCount, 1), b.LastOutput.Compare(a.LastOutput))
	})
	if q.Lines > 0 {
		collect(toOwners(all[:min(len(all), q.Limit)], stream.Query{Lines: q.Lines}))
	}
	out := stream.Listing{Total: len(all), Consoles: []stream.Summary{}, Missing: append([]string{}, slices.Sorted(maps.Keys(missing))...)}
	for i, c := range all {
		if out.Matched += min(c.MatchCount, 1); i < q.Limit {
			out.Consoles = append(out.Consoles, *c)
		}
	}
	return out
}

func toOwners(consoles []*stream.Summary, q stream.Query) map[string]request {
	requests := map[string]request{}
	for _, c := range consoles {
		if c.State != stream.Disabled && c.Conductor != "" {
			requests[c.Conductor] = request{Op: opList, Query: q, Nodes: append(requests[c.Conductor].Nodes, c.UUID)}
		}
	}
	return requests
}

func merge(c *stream.Summary, found stream.Summary) {
	if found.State != "" {
		c.State, c.Viewers, c.LastOutput = found.State, found.Viewers, found.LastOutput
	}
	c.Lines, c.Matches = append(c.Lines, found.Lines...), append(c.Matches, found.Matches...)
	slices.SortStableFunc(c.Matches, func(a, b stream.Line) int { return a.Time.Compare(b.Time) })
	c.Matches = tail(c.Matches, maxMatches)
	c.MatchCount += found.MatchCount
}

func (h *hub) summary() stream.Summary {
	h.mu.Lock()
	defer h.mu.Unlock()
	return stream.Summary{UUID: h.uuid, State: h.state, Viewers: len(h.members), LastOutput: h.lastOutput}
}

// search is one expression, applied to many consoles.
type search struct {
	re    *regexp.Regexp
	spent atomic.Int64 // of matchBudget
}

func (s *search) scan(records []stream.Record) (matches []stream.Line, count int) {
	for line, marker := range stream.Lines(records) {
		if !marker && s.re.MatchString(line.Text) {
			matches, count = append(tail(matches, maxMatches-1), line), count+1
		}
	}
	for i, line := range slices.Backward(matches) {
		if s.spent.Add(int64(recordOverhead+len(line.Text))) > matchBudget {
			return append([]stream.Line(nil), matches[i+1:]...), count
		}
	}
	return matches, count
}

func (s *Service) listHubs(q request) (r reply, err error) {
	var grep search
	if grep.re, err = regexp.Compile(q.Query.Grep); err != nil {
		return r, err
	}
	for _, uuid := range q.Nodes {
		h := s.hub(uuid)
		if h == nil {
			continue
		}
		c := h.summary()
		if q.Query.Grep != "" {
			c.Matches, c.MatchCount = grep.scan([]stream.Record{{Data: h.screen().Data}})
		}
		if q.Query.Lines > 0 {
			for line := range stream.Lines([]stream.Record{{Data: h.screen().Data}}) {
				c.Lines = append(tail(c.Lines, q.Query.Lines-1), line.Text)
			}
		}
		r.Summaries = append(r.Summaries, c)
	}
	return r, nil
}

func (s *Service) grepRecordings(ctx context.Context, q request) (r reply, err error) {
	var grep search
	if grep.re, err = regexp.Compile(q.Query.Grep); err != nil {
		return r, err
	}
	s.recorder.flush()
	found := make([]stream.Summary, len(q.Nodes))
	var workers errgroup.Group
	workers.SetLimit(cap(s.reads))
	for i := 0; i < len(found) && ctx.Err() == nil; i++ {
		workers.Go(func() (err error) {
			defer s.recovered()
			_ = s.reads.do(ctx, func() { // the end of ctx is reported below
				var records []stream.Record
				records, err = s.recording(q.Nodes[i], q.Query.Since)
				found[i].UUID = q.Nodes[i]
				found[i].Matches, found[i].MatchCount = grep.scan(records)
			})
			return err
		})
	}
	err = cmp.Or(workers.Wait(), ctx.Err())
	return reply{Summaries: slices.DeleteFunc(found, func(c stream.Summary) bool { return c.MatchCount == 0 })}, err
}
