// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"ferrite/console/stream"
)

// maxAnswer bounds recordings as JSON, below the limit of a call between conductors.
const maxAnswer = 14 << 20

// Log merges what the conductors have recorded of a node. A marker at the end names each conductor that did not answer.
func (s *Service) Log(ctx context.Context, conductors []string, uuid string, since time.Time) ([]stream.Record, error) {
	records := []stream.Record{}
	err := s.merges.do(ctx, func() {
		replies, failed := s.gather(ctx, toAll(conductors, request{Op: opLog, Node: uuid, Query: stream.Query{Since: since}}))
		for _, r := range replies {
			records = append(records, r.Records...)
		}
		slices.SortStableFunc(records, func(a, b stream.Record) int { return a.Time.Compare(b.Time) })
		records = newest(records)
		for _, name := range slices.Sorted(maps.Keys(failed)) {
			records = append(records, stream.Record{Time: time.Now().UTC(), Marker: fmt.Sprintf("anything that %s recorded is missing: %v", name, failed[name])})
		}
	})
	return records, err
}

func toAll(conductors []string, q request) map[string]request {
	requests := map[string]request{}
	for _, name := range conductors {
		requests[name] = q
	}
	return requests
}

// newest cuts records down to maxAnswer.
func newest(records []stream.Record) []stream.Record {
	size := 0
	for i, r := range slices.Backward(records) {
		if size += recordOverhead + len(r.Data)*4/3 + len(r.Marker); size > maxAnswer {
			records[i] = stream.Record{Time: r.Time, Marker: "older output does not fit into one answer; it is in the conductors' data folders"}
			return records[i:]
		}
	}
	return records
}

func (s *Service) localLog(ctx context.Context, q request) (r reply, err error) {
	s.recorder.flush()
	late := s.reads.do(ctx, func() { r.Records, err = s.recording(q.Node, q.Query.Since) })
	note := s.recorder.openGap(q.Node)
	if s.parsed.logMax == 0 && s.hub(q.Node) != nil {
		note = s.cfg.Name + " records nothing, because console_log_max is 0"
	}
	if r.Records = newest(r.Records); note != "" {
		r.Records = append(r.Records, stream.Record{Time: time.Now().UTC(), Marker: note})
	}
	return r, errors.Join(late, err)
}

// recording reads a node's files.
func (s *Service) recording(uuid string, since time.Time) (records []stream.Record, err error) {
	n, ok := s.cfg.Node(uuid)
	if !ok {
		return nil, nil
	}
	if since.Before(n.CreatedAt) { // a deleted node may have had this UUID
		since = n.CreatedAt
	}
	parts, err := listParts(s.cfg.Dir, uuid)
	for i, p := range parts {
		if i+1 == len(parts) || !parts[i+1].start.Before(since) {
			more, failure := readPart(s.cfg.Dir, p)
			records, err = append(records, more...), errors.Join(err, failure)
		}
	}
	return slices.DeleteFunc(records, func(r stream.Record) bool { return r.Time.Before(since) }), err
}

// recordedScreen returns the end of a node's recording, as far as it can be read.
func recordedScreen(dir, uuid string) (last screen) {
	parts, _ := listParts(dir, uuid)
	for _, p := range slices.Backward(parts) {
		records, _ := readPart(dir, p)
		for _, r := range slices.Backward(records) {
			if len(last.Data) == 0 && len(r.Data) > 0 {
				last.Time = r.Time
			}
			if last.Data = slices.Concat(tail(r.Data, screenBytes-len(last.Data)), last.Data); len(last.Data) == screenBytes {
				return last
			}
		}
	}
	return last
}

// listParts returns a node's parts, oldest first.
func listParts(dir, uuid string) (parts []*part, err error) {
	entries, err := os.ReadDir(filepath.Join(dir, uuid))
	for _, entry := range entries {
		if start, err := time.Parse(partLayout+".log", entry.Name()); err == nil {
			parts = append(parts, &part{uuid: uuid, start: start})
		}
	}
	return parts, unlessMissing(err)
}

// unlessMissing ignores missing files, because rotation deletes them at any time.
func unlessMissing(err error) error {
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}

func readPart(dir string, p *part) ([]stream.Record, error) {
	timing, _ := os.ReadFile(p.path(dir) + ".tim") // the output is readable without it
	log, err := os.ReadFile(p.path(dir) + ".log")
	return parsePart(p.start, log, string(timing)), unlessMissing(err)
}

// parsePart accepts files that a crash has cut short: output without timing gets the last known time.
func parsePart(at time.Time, log []byte, timing string) (records []stream.Record) {
	_, log, _ = bytes.Cut(log, []byte("\n"))
	isMarker := false
	for line := range strings.Lines(timing) {
		rest, isOutput := strings.CutPrefix(line, "O ")
		if !isOutput {
			isMarker = line[0] == 'S'
			continue
		}
		seconds, count, _ := strings.Cut(strings.TrimSpace(rest), " ")
		delay, err := time.ParseDuration(seconds + "s")
		n, _ := strconv.Atoi(count)
		if err != nil || n <= 0 || n > len(log) {
			break
		}
		at = at.Add(delay)
		r := stream.Record{Time: at, Data: log[:n:n]}
		if isMarker {
			r.Data, r.Marker = nil, strings.TrimSuffix(strings.TrimPrefix(string(r.Data), stream.MarkerPrefix), stream.MarkerSuffix)
		}
		records, log, isMarker = append(records, r), log[n:], false
	}
	if len(log) > 0 {
		records = append(records, stream.Record{Time: at, Data: log})
	}
	return records
}
