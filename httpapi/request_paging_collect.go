// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"slices"

	"ferrite/node"
)

func keepsAll[T any](keep []func(*T) bool, x *T) bool {
	for _, fn := range keep {
		if !fn(x) {
			return false
		}
	}
	return true
}

// narrow replaces the source of the items.
func (l *listing[T]) narrow(walk func(after *T, fn func(*T) bool)) {
	l.walk = walk
	l.search = nil
}

// each yields the wanted items that follow after, in order of creation. For a descending page, a search may reverse that order.
func (l *listing[T]) each(p *paging[T], after *T, wanted, fn func(*T) bool) {
	if l.search != nil {
		l.search(after, p, wanted, fn)
		return
	}
	l.walk(after, func(x *T) bool { return !wanted(x) || fn(x) })
}

// page collects the items, unless it is known that the client has them.
func (l *listing[T]) page(rev node.Rev, p *paging[T]) (items []*T, unchanged bool) {
	if l.tagged == nil {
		return l.collect(p), false
	}
	return l.tagged(rev, p.fields, func() []*T { return l.collect(p) })
}

// collect gives the page's items. With an index, and in order of creation, it walks no further than needed.
func (l *listing[T]) collect(p *paging[T]) []*T {
	items := make([]*T, 0, min(p.limit, 1024))
	wanted := func(x *T) bool { return keepsAll(l.keep, x) }
	add := func(x *T) bool {
		items = append(items, x)
		return len(items) < p.limit
	}
	switch {
	case l.index != nil && l.index(p, func(x *T) bool { return !wanted(x) || add(x) }):
	case p.compare == nil && !p.desc:
		l.each(p, p.after, wanted, add)
	default:
		return l.collectSorted(p)
	}
	return items
}

// collectSorted walks all items and holds at most two pages of them.
func (l *listing[T]) collectSorted(p *paging[T]) []*T {
	order := func(a, b *T) int {
		c := 0
		if p.compare != nil {
			c = p.compare(a, b)
		}
		if c == 0 {
			c = l.older(a, b)
		}
		if p.desc {
			return -c
		}
		return c
	}
	var items []*T
	var last *T // of the best page so far
	wanted := func(x *T) bool {
		if last != nil && order(x, last) >= 0 {
			return false
		}
		return (p.after == nil || order(x, p.after) > 0) && keepsAll(l.keep, x)
	}
	l.each(p, nil, wanted, func(x *T) bool {
		items = append(items, x)
		if len(items) == 2*p.limit {
			slices.SortFunc(items, order)
			items, last = items[:p.limit], items[p.limit-1]
		}
		return true
	})
	slices.SortFunc(items, order)
	return items[:min(len(items), p.limit)]
}

// answerUnpaged answers with all items of a list that has no pages.
func (l *listing[T]) answerUnpaged(r *request, items []T) error {
	var p paging[T]
	if err := l.fields(r, &p); err != nil {
		return err
	}
	b := appendList(append(r.buffer(), `{"`+l.envelope+`":`...), items, func(b []byte, x T) []byte { return l.table.Append(b, &r.view, &x, p.fields) })
	r.json(http.StatusOK, append(b, '}'))
	return nil
}

// appendList appends items as a JSON array.
func appendList[T any](b []byte, items []T, appendItem func([]byte, T) []byte) []byte {
	b = append(b, '[')
	for i, x := range items {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendItem(b, x)
	}
	return append(b, ']')
}
