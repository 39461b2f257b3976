// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

// Query selects the content of a list. The zero value is the short list of everything.
type Query struct {
	Detail   bool              // all fields
	Fields   []string          // these fields only, by wire name; not together with Detail
	PageSize int               // nodes per page, 0 = the server's default
	Sort     string            // sort_key
	Desc     bool              // descending order
	Filter   map[string]string // as in the URL: {"provision_state": "available"}; {"selector": ...} needs WithExtensions
}

func (q Query) encode() string {
	v := url.Values{}
	for k, s := range q.Filter {
		v.Set(k, s)
	}
	if len(q.Fields) > 0 {
		v.Set("fields", strings.Join(q.Fields, ","))
	}
	if q.PageSize > 0 {
		v.Set("limit", strconv.Itoa(q.PageSize))
	}
	if q.Sort != "" {
		v.Set("sort_key", q.Sort)
	}
	if q.Desc {
		v.Set("sort_dir", "desc")
	}
	if len(v) == 0 {
		return ""
	}
	return "?" + v.Encode()
}

// Nodes yields the nodes of all pages, fetching each page when it is needed. It ends after the first error.
func (c *Client) Nodes(ctx context.Context, q Query) iter.Seq2[*Node, error] {
	path := "/v1/nodes"
	if q.Detail {
		path += "/detail"
	}
	return pages[Node](ctx, c, path+q.encode(), "nodes")
}

// ListNodes is all of Nodes as a slice.
func (c *Client) ListNodes(ctx context.Context, q Query) ([]*Node, error) {
	return collect(c.Nodes(ctx, q))
}

// Objects yields the items of "nodes", "ports" or another collection of Ironic's as maps, page by page. It ends after the first error.
func (c *Client) Objects(ctx context.Context, collection string, q Query) iter.Seq2[[]map[string]any, error] {
	path := "/v1/" + collection
	if q.Detail {
		path += "/detail"
	}
	return walk(ctx, c, path+q.encode(), func(body []byte) (objects []map[string]any, next any, _ error) {
		var page map[string]any
		if err := c.decodePage(body, &page); err != nil {
			return nil, nil, err
		}
		items, isList := page[collection].([]any)
		for _, item := range items {
			if object, ok := item.(map[string]any); ok {
				objects = append(objects, object)
			}
		}
		if !isList || len(objects) < len(items) {
			return nil, nil, fmt.Errorf("wanted a list %q of objects in the answer", collection)
		}
		return objects, page["next"], nil
	})
}

// pages yields the items of a list one by one.
func pages[T any](ctx context.Context, c *Client, path, key string) iter.Seq2[*T, error] {
	read := func(body []byte) (items []*T, next any, _ error) {
		var page map[string]json.RawMessage
		if err := c.decodePage(body, &page); err != nil {
			return nil, nil, err
		}
		if err := c.decode(page[key], &items); err != nil {
			return nil, nil, fmt.Errorf("wanted a list %q in the answer: %w", key, err)
		}
		_ = json.Unmarshal(page["next"], &next) // it is JSON, or missing
		return items, next, nil
	}
	return func(yield func(*T, error) bool) {
		for items, err := range walk(ctx, c, path, read) {
			if err != nil {
				yield(nil, err)
				return
			}
			for _, it := range items {
				if !yield(it, nil) {
					return
				}
			}
		}
	}
}

func (c *Client) decodePage(body []byte, page any) error {
	if err := c.decode(body, page); err != nil {
		return fmt.Errorf("wanted JSON, found %q: %w", clip(string(body)), err)
	}
	return nil
}

// walk yields the pages of a list along its next links. The host in a link is thrown away, as python-ironicclient does: behind a
// proxy it need not be reachable.
func walk[T any](ctx context.Context, c *Client, first string, read func(body []byte) (items []T, next any, _ error)) iter.Seq2[[]T, error] {
	return func(yield func([]T, error) bool) {
		seen := map[string]bool{}
		for path := first; path != ""; {
			if seen[path] {
				yield(nil, fmt.Errorf("GET %s: the next links of the list go in a circle", path))
				return
			}
			seen[path] = true
			var body rawAnswer
			if err := c.call(ctx, http.MethodGet, path, nil, &body); err != nil {
				yield(nil, err)
				return
			}
			items, link, err := read(body)
			var next string
			if err == nil {
				if !yield(items, nil) {
					return
				}
				next, err = nextPath(link)
			}
			if err != nil {
				yield(nil, fmt.Errorf("GET %s: %w", path, err))
				return
			}
			path = next
		}
	}
}

// nextPath is path and query of a next link, "" = no further page.
func nextPath(next any) (string, error) {
	if next == nil {
		return "", nil
	}
	link, ok := next.(string)
	if !ok {
		return "", fmt.Errorf("wanted a link as next, found %s", clip(fmt.Sprint(next)))
	}
	u, err := url.Parse(link)
	if err != nil {
		return "", fmt.Errorf("wanted a link as next, found %q: %w", clip(link), err)
	}
	return u.RequestURI(), nil
}

func collect[T any](seq iter.Seq2[*T, error]) ([]*T, error) {
	var all []*T
	for v, err := range seq {
		if err != nil {
			return all, err
		}
		all = append(all, v)
	}
	return all, nil
}
