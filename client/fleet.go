// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
)

// codeDigits are the digits of a column's codes, for the values 0 to 63.
const codeDigits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"

// FleetQuery chooses the nodes and fields of Fleet and Watch.
type FleetQuery struct {
	Fields  []string          // fields of a node, or members such as "extra.rack"; none = name, states, trouble and conductor
	Filters map[string]string // those of the node list, such as "provision_state": "active"
}

func (q FleetQuery) values() url.Values {
	args := url.Values{}
	for name, value := range q.Filters {
		args.Set(name, value)
	}
	if len(q.Fields) > 0 {
		args.Set("fields", strings.Join(q.Fields, ","))
	}
	return args
}

// Fleet is all nodes as columns, in order of creation.
type Fleet struct {
	Revision  uint64 // a watch from here misses no change
	Placement string // see WatchMessage
	UUIDs     []string
	Columns   map[string][]any // by field: a JSON value for each of UUIDs; equal objects and lists are shared
}

// Row is the i-th node in the form of Change.Fields.
func (f *Fleet) Row(i int) map[string]any {
	row := make(map[string]any, len(f.Columns))
	for name, column := range f.Columns {
		if column[i] != nil {
			row[name] = column[i]
		}
	}
	return row
}

// Fleet reads all nodes in one request (GET /v1/x/fleet).
func (c *Client) Fleet(ctx context.Context, q FleetQuery) (*Fleet, error) {
	const uuidDigits = 32
	var doc struct {
		Revision  uint64            `json:"revision"`
		Count     int               `json:"count"`
		Placement string            `json:"placement"`
		UUIDs     string            `json:"uuids"`
		Columns   map[string]column `json:"columns"`
	}
	path := "/v1/x/fleet?" + q.values().Encode()
	var body rawAnswer
	if err := c.call(ctx, http.MethodGet, path, nil, &body); err != nil {
		return nil, err
	}
	if err := c.decodePage(body, &doc); err != nil {
		return nil, fmt.Errorf("GET %s: %w", path, err)
	}
	if len(doc.UUIDs)%uuidDigits != 0 || len(doc.UUIDs)/uuidDigits != doc.Count {
		return nil, fmt.Errorf("GET %s: wanted %d UUIDs, found %d digits", path, doc.Count, len(doc.UUIDs))
	}
	f := &Fleet{Revision: doc.Revision, Placement: doc.Placement, Columns: map[string][]any{}}
	for s := doc.UUIDs; s != ""; s = s[uuidDigits:] {
		f.UUIDs = append(f.UUIDs, s[:8]+"-"+s[8:12]+"-"+s[12:16]+"-"+s[16:20]+"-"+s[20:32])
	}
	for name, column := range doc.Columns {
		if f.Columns[name] = column.decode(doc.Count); len(f.Columns[name]) != doc.Count {
			return nil, fmt.Errorf("GET %s: column %q: wanted %d values, found %d", path, clip(name), doc.Count, len(f.Columns[name]))
		}
	}
	return f, nil
}

// column is one field of all nodes on the wire: lines, or a dictionary with codes.
type column struct {
	Lines  string `json:"lines"`
	Codes  string `json:"codes"`
	Values []any  `json:"values"`
	Width  uint8  `json:"width"`
}

// decode stops at the first value that it cannot read.
func (c column) decode(count int) []any {
	out := make([]any, 0, count)
	for line := range strings.Lines(c.Lines) {
		if out = append(out, nil); line != "\n" {
			out[len(out)-1] = strings.TrimSuffix(line, "\n")
		}
	}
	for codes := c.Codes; len(out) < count && len(codes) >= int(c.Width); codes = codes[c.Width:] {
		code := 0
		for i := range c.Width {
			code = code<<6 | strings.IndexByte(codeDigits, codes[i])
		}
		if code < 0 || code >= len(c.Values) {
			break
		}
		out = append(out, c.Values[code])
	}
	return out
}
