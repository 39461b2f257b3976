// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bytes"
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"ferrite/httpapi/internal/listcache"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/internal/router"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// maxGrowth bounds the guess of a page's size, in bytes: one item may be far larger than the others.
const maxGrowth = 8 << 20

// pageArgs are the query arguments of every list.
var pageArgs = []string{"limit", "marker", "sort_key", "sort_dir"}

// listing is one list: where its items come from and how they are shown.
type listing[T any] struct {
	table       *wire.Table[T]
	envelope    string // "nodes"
	of          string // UUID of the node that the list belongs to, "" = none
	since       int    // minimum minor of ?fields=, 0 = there is no such argument
	detailSince int    // minimum minor of ?detail=, 0 = 43
	noNext      bool   // never has a next link
	changing    bool   // items may change or be deleted between two pages

	// walk yields the items that follow after, in order of creation (nil = from the start).
	walk func(after *T, fn func(*T) bool)
	// search is a faster walk that yields only the wanted items, with at least the fields to show and those that sort.
	// nil = there is none. wanted must not keep its argument.
	search func(after *T, p *paging[T], wanted, fn func(*T) bool)
	// older is the order of creation.
	older func(a, b *T) int
	// find looks a marker up.
	find func(marker string) (*T, error)
	// id is the marker that stands for an item.
	id func(*T) string
	// keep says which items are wanted; nil = all.
	keep []func(*T) bool
	// more extracts the extension fields from the requested names (nil = no names). A nil func means no extensions.
	more func(names []string) ([]*wire.Field[T], []string)
	// ask fetches data about a page's items from other conductors if the fields need it; may be nil.
	ask func(r *request, items []*T, fields []*wire.Field[T])
	// show changes an item for the short view; nil = as it is.
	show func(*T) *T
	// index walks the candidates for a page in its order, or reports false if it cannot; nil = there is no index.
	index func(p *paging[T], fn func(*T) bool) bool
	// tagged wraps collect, sets the ETag and reports whether the client has the page; nil = the body is hashed.
	tagged func(rev node.Rev, fields []*wire.Field[T], collect func() []*T) ([]*T, bool)
	// encoder gives a faster way to append items than the table's; nil = there is none.
	encoder func(fields []*wire.Field[T]) func(b []byte, x *T) []byte
	// cached returns head and the encoded items without copying them, or nil if it cannot; nil = there is no cache.
	cached func(head []byte, fields []*wire.Field[T], items []*T) [][]byte
}

// paging holds the parsed list arguments of a request.
type paging[T any] struct {
	fields  []*wire.Field[T]
	named   bool   // fields are spelled out in next: ?fields= or the short list
	detail  string // "True" or "False" when given
	limit   int
	after   *T
	sortKey string
	compare func(a, b *T) int // nil = order of creation
	desc    bool
}

// listDoc describes a paged list.
func listDoc(summary, envelope string, item openapi.Schema, filters ...string) openapi.Operation {
	return openapi.OK(summary, openapi.Object(envelope+"!", openapi.Array(item), "next", "string"), slices.Concat(pageArgs, filters, []string{"fields", "detail"})...).
		Gives(HeaderRevision)
}

// withDetail returns the row of a list and the row of its /detail, which has the same rule and handler and shows all fields.
func withDetail(list route) []route {
	detail := list
	detail.path, detail.detail, detail.doc.Summary = list.path+"/detail", true, list.doc.Summary+" with all fields"
	detail.doc.Query = slices.DeleteFunc(slices.Clone(list.doc.Query), func(name string) bool { return name == "fields" || name == "detail" })
	return []route{list, detail}
}

// paging reads the page and field arguments of the query.
func (l *listing[T]) paging(r *request) (paging[T], error) {
	p := paging[T]{limit: r.s.gate.Limits().Page, sortKey: "id"}
	for _, name := range pageArgs {
		if n := len(r.args(name)); n > 1 {
			return p, invalid("Invalid %s: it was given %d times, wanted it once", name, n)
		}
	}
	if text, ok := r.arg("limit"); ok && text != "" {
		n, err := strconv.Atoi(text)
		if err != nil {
			return p, invalid("Expected an integer but received %s for limit", text)
		}
		if n <= 0 {
			return p, invalid("Limit must be positive")
		}
		p.limit = min(n, p.limit)
	}
	if key, ok := r.arg("sort_key"); ok && key != "" && key != "id" {
		var err error
		if p.compare, err = l.table.SortBy(key, r.minor()); err != nil {
			return p, err
		}
		p.sortKey = key
		if _, guarded := redactedFields[key]; guarded && r.view.Redact != nil {
			p.compare, l.index = orderAsShown(p.compare, r.view.Redact, key), nil // the index has the true order
		}
	}
	switch dir, ok := r.arg("sort_dir"); {
	case ok && dir == "desc":
		p.desc = true
	case ok && dir != "asc" && dir != "":
		return p, invalid("Invalid sort direction: %s. Acceptable values are 'asc' or 'desc'", dir)
	}
	if marker, ok := r.arg("marker"); ok && marker != "" {
		var err error
		if p.after, _ = r.s.markers.Find(listcache.MarkerKey(l.envelope+l.of, p.sortKey, marker)).(*T); p.after == nil || !r.listed(p.after) {
			p.after, err = l.find(marker)
		}
		if err != nil {
			return p, err
		}
	}
	return p, l.fields(r, &p)
}

// fields reads ?fields= and ?detail=.
func (l *listing[T]) fields(r *request, p *paging[T]) error {
	names, err := r.fields(l.since)
	if err != nil {
		return err
	}
	detail, given := r.arg("detail")
	whole := r.route.detail
	if given {
		if since := cmp.Or(l.detailSince, 43); r.minor() < since {
			return invalid("Invalid value for detail: ?detail= is allowed from %s on", wire.VersionString(since))
		}
		if whole, err = wire.ParseBool("detail", detail); err != nil {
			return err
		}
		if whole && names != nil {
			return invalid("Can not specify ?detail=True and fields in the same request.")
		}
		p.detail = map[bool]string{true: "True", false: "False"}[whole]
	}
	var more []*wire.Field[T]
	if l.more != nil && (whole || names != nil) {
		more, names = l.more(names)
	}
	switch {
	case whole:
		p.fields = l.table.Detail(r.minor())
	case names != nil:
		p.named = true
		p.fields, err = l.table.Select(names, r.minor())
	default:
		p.named = true
		p.fields = l.table.Short(r.minor())
	}
	if len(more) > 0 {
		p.fields = slices.Concat(p.fields, more)
	}
	return err
}

// fields are the names of ?fields=; nil when it is not there, empty when it names nothing.
func (r *request) fields(since int) ([]string, error) {
	if _, ok := r.arg("fields"); !ok {
		return nil, nil
	}
	if r.minor() < since {
		return nil, param.TooNew("fields", since)
	}
	names := wire.ParseFields(r.args("fields"))
	if names == nil {
		names = []string{}
	}
	return names, nil
}

// answer writes the page.
func (l *listing[T]) answer(r *request) error {
	p, err := l.paging(r)
	if err != nil {
		return err
	}
	if rule := readRulesOf((*T)(nil)).list; rule != nil && !rule.AllowsAll(r.who) { // A2
		l.keep = append(l.keep, readableBy[T](r.who, rule, r.s.cfg.Store))
	}
	items, unchanged := l.page(r.tellRevision(), &p)
	more := len(items) == p.limit && !l.noNext
	if more && l.changing {
		last := items[len(items)-1]
		r.s.markers.Keep(listcache.MarkerKey(l.envelope+l.of, p.sortKey, l.id(last)), last)
	}
	if unchanged {
		return nil
	}
	if l.cached != nil && r.conn.MayWritev(len(items)) && r.validator.tag != "" { // an answer without a tag must be hashed in one piece
		if parts := l.cached([]byte(`{"`+l.envelope+`":[`), p.fields, items); parts != nil {
			r.json(http.StatusOK, r.buffer())
			r.parts = append(parts, l.appendEnd(nil, r, &p, items, more))
			return nil
		}
	}
	encode := func(b []byte, x *T) []byte { return l.table.Append(b, &r.view, x, p.fields) }
	if l.encoder != nil {
		encode = l.encoder(p.fields)
	}
	if l.ask != nil {
		l.ask(r, items, p.fields)
	}
	b := append(append(append(r.buffer(), `{"`...), l.envelope...), `":[`...)
	for i, x := range items {
		if i == 1 { // one growth instead of many: the others are about as long as the first
			b = slices.Grow(b, min(len(b)*len(items)*9/8, maxGrowth))
		}
		if i > 0 {
			b = append(b, ',')
		}
		if l.show != nil && p.named {
			x = l.show(x)
		}
		b = encode(b, x)
	}
	r.json(http.StatusOK, l.appendEnd(b, r, &p, items, more))
	return nil
}

// appendEnd closes a page, with a link to the next one if there may be more.
func (l *listing[T]) appendEnd(b []byte, r *request, p *paging[T], items []*T, more bool) []byte {
	b = append(b, ']')
	if more {
		next := l.next(r, p, l.id(items[len(items)-1]))
		b = wire.AppendString(append(b, `,"next":`...), next)
		if r.followsLinks() {
			b = wire.AppendString(append(b, `,"`+l.envelope+`_links":[{"rel":"next","href":`...), next)
			b = append(b, "}]"...)
		}
	}
	return append(b, '}')
}

// followsLinks detects clients that ignore Ironic's next field and so mistake the first page for the whole list: gophercloud up to v2.15,
// and with it Metal3's operator, exporters and Terraform.
func (r *request) followsLinks() bool {
	return bytes.Contains(r.ctx.UserAgent(), []byte("gophercloud/"))
}

// next is the URL of the following page. It keeps every filter, which Ironic's own does not.
func (l *listing[T]) next(r *request, p *paging[T], marker string) string {
	segs, _ := router.Split(r.path())
	if len(segs) > 0 && segs[0] == "v1" {
		segs = segs[1:]
	}
	var b strings.Builder
	b.WriteString(r.base + "/v1/" + strings.Join(segs, "/") + "?sort_key=" + p.sortKey + "&sort_dir=")
	b.WriteString(map[bool]string{false: "asc", true: "desc"}[p.desc])
	if p.named && l.since > 0 {
		b.WriteString("&fields=" + strings.Join(l.table.Names(p.fields), ","))
	}
	if p.detail != "" {
		b.WriteString("&detail=" + p.detail)
	}
	for _, a := range r.query {
		if a.key != "fields" && a.key != "detail" && !slices.Contains(pageArgs, a.key) {
			b.WriteString("&" + url.QueryEscape(a.key) + "=" + url.QueryEscape(a.value))
		}
	}
	b.WriteString("&limit=" + strconv.Itoa(p.limit) + "&marker=" + url.QueryEscape(marker))
	return b.String()
}
