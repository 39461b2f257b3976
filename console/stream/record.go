// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stream

import (
	"bytes"
	"encoding/json"
	"time"
)

// Record is a piece of a recording: output of the machine, or a marker of the conductor.
type Record struct {
	Time   time.Time `json:"time"`
	Data   []byte    `json:"data,omitempty"`
	Marker string    `json:"marker,omitempty"`
}

// The text of a marker stands between these on a terminal and in a log file.
const (
	MarkerPrefix = "\r\n[ferrite: "
	MarkerSuffix = "]\r\n"
)

// MarkerLine returns a marker as a line of its own.
func MarkerLine(text string) []byte { return []byte(MarkerPrefix + Printable(text) + MarkerSuffix) }

// Sanitize applies the Replay filter to records, in place.
func Sanitize(records []Record) []Record {
	filter, kept := Filter{Level: Replay}, records[:0]
	for _, r := range records {
		if r.Data = filter.Append(nil, r.Data); len(r.Data) > 0 || r.Marker != "" {
			kept = append(kept, r)
		}
	}
	return kept
}

// Text returns records as plain lines, markers included.
func Text(records []Record) (b []byte) {
	for line, marker := range Lines(records) {
		if marker {
			line.Text = "[ferrite " + line.Time.UTC().Format(time.RFC3339) + ": " + line.Text + "]"
		}
		b = append(append(b, line.Text...), '\n')
	}
	return b
}

// Raw returns the machine's bytes, without markers.
func Raw(records []Record) (b []byte) {
	for _, r := range records {
		b = append(b, r.Data...)
	}
	return b
}

// Cast returns records in asciicast v3. A serial line has no size, so the header gives the customary one.
func Cast(title string, records []Record) []byte {
	var b bytes.Buffer
	var last time.Time
	header := map[string]any{"version": 3, "title": title, "idle_time_limit": 2, "term": map[string]int{"cols": 80, "rows": 25}}
	if len(records) > 0 {
		last = records[0].Time
		header["timestamp"] = last.Unix()
	}
	enc := json.NewEncoder(&b)
	_ = enc.Encode(header) // strings and numbers always encode
	for _, r := range records {
		code, text := "o", string(r.Data)
		if r.Marker != "" {
			code, text = "m", r.Marker
		}
		_ = enc.Encode([]any{max(r.Time.Sub(last), 0).Seconds(), code, text})
		last = r.Time
	}
	return b.Bytes()
}

// Query asks for the recent output of many consoles.
type Query struct {
	Grep  string    // RE2; "" = no search
	Since time.Time // search the recordings from this time; zero = search the last screenful
	Lines int       // of each screen
	Limit int       // consoles
}

// Summary is one console in a Listing.
type Summary struct {
	UUID       string    `json:"uuid"`
	Name       string    `json:"name"`
	Conductor  string    `json:"conductor"`
	State      State     `json:"state"`
	Viewers    int       `json:"viewers"`
	LastOutput time.Time `json:"last_output,omitzero"`
	Lines      []string  `json:"lines"`
	Matches    []Line    `json:"matches"`     // the newest ones
	MatchCount int       `json:"match_count"` // all
}

// Listing answers a Query: consoles with a match come first, then those with the newest output.
type Listing struct {
	Total    int       `json:"total"`
	Matched  int       `json:"matched"`
	Consoles []Summary `json:"consoles"`
	Missing  []string  `json:"missing"` // conductors that did not answer
}
