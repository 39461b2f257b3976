// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"ferrite/internal/text/jsontext"
)

// slowestLink is the rate, in bytes per second, at which a config drive still arrives in time.
const slowestLink = 128 << 10

func (ag *Agent) timeout() time.Duration {
	return ag.agents.cfg.Timeout + time.Duration(ag.at.Drive)*time.Second/slowestLink
}

// appendJSON appends what json.Marshal returns. It writes a long text in an object directly, where json.Marshal would make three copies.
func appendJSON(b []byte, v any) (_ []byte, err error) {
	if text, ok := v.(string); ok && len(text) >= slowestLink {
		return jsontext.Append(slices.Grow(b, len(text)+len(text)/32+slowestLink), text), nil // with room for line breaks and the rest
	}
	object, _ := v.(map[string]any)
	if len(object) == 0 {
		data, err := json.Marshal(v)
		return append(b, data...), err
	}
	separator := byte('{')
	for _, key := range slices.Sorted(maps.Keys(object)) {
		b, separator = append(jsontext.Append(append(b, separator), key), ':'), ','
		if b, err = appendJSON(b, object[key]); err != nil {
			return nil, err
		}
	}
	return append(b, '}'), nil
}

// upload is the body of a command.
type upload struct {
	body    []byte
	allowed func() error
	refusal atomic.Pointer[error] // of allowed, which runs in a goroutine of the transport
}

func (u *upload) attach(req *http.Request) {
	req.ContentLength = int64(len(u.body))
	req.GetBody = func() (io.ReadCloser, error) { return u.open(), nil }
	req.Body = u.open()
}

func (u *upload) open() io.ReadCloser {
	if u.allowed == nil || len(u.body) < slowestLink {
		return io.NopCloser(bytes.NewReader(u.body))
	}
	last := len(u.body) - 1
	return io.NopCloser(io.MultiReader(bytes.NewReader(u.body[:last]), checkpoint{u}, bytes.NewReader(u.body[last:])))
}

// checkpoint is an empty reader that fails if the rest of an upload may not be sent.
type checkpoint struct{ *upload }

func (c checkpoint) Read([]byte) (int, error) {
	if err := c.allowed(); err != nil {
		c.refusal.Store(&err)
		return 0, err
	}
	return 0, io.EOF
}

const (
	driveKey = "configdrive"
	logsKey  = "system_logs"
)

// driveFilter reads JSON, and empties each string, object or list that is the value of a member "configdrive". An agent repeats the
// arguments of its steps in every answer, and nobody needs those megabytes.
type driveFilter struct {
	from io.Reader
	key  string // another member to empty; "" = driveKey

	inString, escaped bool
	matched           int  // bytes of key that the last string has begun with; -1 = it is another
	isValue           bool // the next value is a drive
	dropping          bool
	depth             int // of the brackets that are open in the dropped value
}

func (f *driveFilter) Read(p []byte) (kept int, err error) {
	f.key = cmp.Or(f.key, driveKey)
	for n := 0; kept == 0 && err == nil && len(p) > 0; {
		n, err = f.from.Read(p)
		kept = f.filter(p[:n])
	}
	return kept, err
}

// filter moves the bytes that are kept to the start of p, and returns their number.
func (f *driveFilter) filter(p []byte) (kept int) {
	for i := 0; i < len(p); i++ {
		run := f.inertRun(p[i:])
		if run > 0 && !f.dropping {
			kept += copy(p[kept:], p[i:i+run])
		}
		i += run

		if i < len(p) && f.keeps(p[i]) {
			p[kept] = p[i]
			kept++
		}
	}
	return kept
}

// inertRun counts the bytes at the start of p that change no state: plain ones in a string that is not the key.
func (f *driveFilter) inertRun(p []byte) (n int) {
	if !f.inString || f.escaped || f.matched >= 0 {
		return 0
	}
	for n < len(p) && p[n] != '"' && p[n] != '\\' {
		n++
	}
	return n
}

func (f *driveFilter) keeps(c byte) bool {
	if f.inString {
		return f.keepsInString(c)
	}
	switch c {
	case ' ', '\t', '\r', '\n':
		return !f.dropping
	case '"', '{', '[':
		keep := !f.dropping
		f.dropping = f.dropping || f.isValue
		if f.inString = c == '"'; f.dropping && !f.inString {
			f.depth++
		}
		f.isValue, f.matched = false, 0
		return keep
	case '}', ']':
		if f.dropping {
			f.depth--
			f.dropping = f.depth > 0
		}
	}
	f.isValue, f.matched = c == ':' && f.matched == len(f.key), 0
	return !f.dropping
}

func (f *driveFilter) keepsInString(c byte) bool {
	if c == '"' && !f.escaped {
		f.inString, f.dropping = false, f.depth > 0
		return !f.dropping
	}
	f.escaped = c == '\\' && !f.escaped
	if !f.dropping && f.matched >= 0 && f.matched < len(f.key) && f.key[f.matched] == c {
		f.matched++
	} else {
		f.matched = -1
	}
	return !f.dropping
}
