// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"
	"time"
)

const (
	watchSilence  = 45 * time.Second // three missed heartbeats
	minWatchPause = 300 * time.Millisecond
	maxWatchPause = 10 * time.Second
)

var errNoWatch = errors.New("the answer is no watch")

// WatchQuery says what a watch shows.
type WatchQuery struct {
	FleetQuery
	From  uint64   // revision of a Fleet or of a WatchMessage; 0 = from now on
	Kinds []string // collections such as "nodes" and "ports"; none = nodes
}

// WatchMessage is one step of a watch. The first one of each connection and heartbeats have no changes.
type WatchMessage struct {
	Revision  uint64   `json:"revision"`  // resume token: WatchQuery.From on any conductor of the cluster
	Placement string   `json:"placement"` // when it changes, unchanged nodes may have another conductor
	Coalesced bool     `json:"coalesced"` // the watch was far behind, and gets only the last state of each record
	Changes   []Change `json:"changes"`
}

// Change is the new state of one record.
type Change struct {
	Kind    string         `json:"kind"`
	UUID    string         `json:"uuid"`
	Fields  map[string]any `json:"fields"`  // all that were asked for and are not null
	Removed bool           `json:"removed"` // the record was deleted, or no longer fits the filters
}

// Watch follows changes (GET /v1/x/watch) until ctx ends or the loop breaks. After its first message it survives broken connections and
// restarts by resuming. An error is the last element; with Status 410 the caller must read Fleet again and watch from there.
func (c *Client) Watch(ctx context.Context, q WatchQuery) iter.Seq2[WatchMessage, error] {
	return func(yield func(WatchMessage, error) bool) {
		args := q.values()
		if len(q.Kinds) > 0 {
			args.Set("kinds", strings.Join(q.Kinds, ","))
		}
		if q.From > 0 {
			args.Set("from", strconv.FormatUint(q.From, 10))
		}
		begun := false
		for pause := minWatchPause; ; pause = min(2*pause, maxWatchPause) {
			err := c.watchOnce(ctx, "/v1/x/watch?"+args.Encode(), func(m WatchMessage) bool {
				begun, pause = true, minWatchPause
				args.Set("from", strconv.FormatUint(m.Revision, 10))
				return yield(m, nil)
			})
			if err == nil {
				return
			}
			if status := Status(err); !begun || errors.Is(err, errNoWatch) || status != 0 && status < http.StatusInternalServerError {
				yield(WatchMessage{}, err)
				return
			}
			select {
			case <-ctx.Done():
				yield(WatchMessage{}, ctx.Err())
				return
			case <-time.After(pause/2 + rand.N(pause/2)): // spreads reconnects
			}
		}
	}
}

// watchOnce reads one connection. It returns nil only when fn has returned false.
func (c *Client) watchOnce(ctx context.Context, path string, fn func(WatchMessage) bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	silence := time.AfterFunc(watchSilence, cancel)
	defer silence.Stop()
	body, err := c.openEvents(ctx, path)
	if err != nil {
		return err
	}
	defer body.Close()
	lines := bufio.NewScanner(body)
	lines.Buffer(nil, maxAnswer)
	lines.Split(func(data []byte, _ bool) (int, []byte, error) { return bufio.ScanLines(data, false) }) // drops a line that broke off
	for lines.Scan() {
		data, ok := bytes.CutPrefix(lines.Bytes(), []byte("data:"))
		if !ok {
			continue
		}
		var m struct {
			WatchMessage
			Error *streamError
		}
		if err := json.Unmarshal(data, &m); err != nil {
			return fmt.Errorf("GET %s: %w: wanted JSON, found %q", path, errNoWatch, clip(string(data)))
		}
		if m.Error != nil {
			return m.Error.at(path)
		}
		if silence.Stop(); !fn(m.WatchMessage) {
			return nil
		}
		silence.Reset(watchSilence)
	}
	return fmt.Errorf("GET %s: %w", path, errors.Join(io.ErrUnexpectedEOF, lines.Err()))
}

func (c *Client) openEvents(ctx context.Context, path string) (io.ReadCloser, error) {
	if c.baseErr != nil {
		return nil, c.baseErr
	}
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, c.base.String()+path, nil)
	if err != nil {
		return nil, fmt.Errorf("GET %s: %w", path, err)
	}
	q.Header.Set("Accept", "text/event-stream")
	q.Header.Set("User-Agent", c.agent)
	c.sign(q)
	long := *c.http
	long.Timeout = 0 // ctx ends it
	r, err := long.Do(q)
	if err != nil {
		return nil, err
	}
	kind := r.Header.Get("Content-Type")
	if r.StatusCode == http.StatusOK && strings.HasPrefix(kind, "text/event-stream") {
		return r.Body, nil
	}
	defer r.Body.Close()
	if r.StatusCode == http.StatusOK {
		return nil, fmt.Errorf("GET %s: %w: wanted text/event-stream, found %q", path, errNoWatch, clip(kind))
	}
	text, _ := io.ReadAll(io.LimitReader(r.Body, 64<<10)) // the status is enough
	return nil, readError(http.MethodGet, path, r, text)
}
