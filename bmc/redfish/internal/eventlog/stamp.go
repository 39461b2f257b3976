// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package eventlog

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
)

// A stamp is the digest of one page that changes with each new entry, in whichever order the BMC lists them. BMCs differ in which
// queries they obey and in what they count, so each log gets the smallest page that is seen to work.

// stampOf reads a page. A page of links needs a second request, because a full log may use the same links for other entries.
func (l Logs) stampOf(page object) (string, error) {
	h := fnv.New64a()
	_, _ = fmt.Fprintln(h, page.Text("Members@odata.count"), page.Text("@odata.etag"), page.Text("Members@odata.nextLink") != "") // it cannot fail
	for i, o := range page.Objects("Members") {
		if i == 0 && isLink(o) {
			entry, err := l.Optional(o.Link())
			if err != nil {
				return "", err
			}
			o = entry
		}
		_, _ = fmt.Fprintln(h, o.Link(), printOf(o).Digest)
	}
	return strconv.FormatUint(h.Sum64(), 36), nil
}

// chooseStamp finds a page that stands for the members, which were just read in the BMC's order. Without one, the stamp is "".
func (l Logs) chooseStamp(collection string, listed []object) (query, stamp string) {
	if slices.ContainsFunc(listed, countsInPlace) { // any entry may be the one that changes
		return "", ""
	}
	queries := []string{""}
	if len(listed) > 1 { // with fewer, nothing shows whether a query is obeyed
		queries = []string{"?$top=1", fmt.Sprint("?$skip=", len(listed)-1), ""}
	}
	for _, query := range queries {
		page, err := l.Get(collection + query)
		if isLost(err) {
			break
		}
		if err == nil && standsFor(page, query, listed) {
			stamp, _ = l.stampOf(page) // without one, the next reading is whole
			return query, stamp
		}
	}
	return "", ""
}

func countsInPlace(entry object) bool { return entry.Text("Oem", "Hpe", "Count") != "" }

// standsFor reports whether a page would change with the log, and has nothing that has arrived after the members were read.
func standsFor(page object, query string, listed []object) bool {
	members := page.Objects("Members")
	count, _ := page.Number("Members@odata.count")
	countsAll := int(count) == len(listed) // some count only the entries of the page
	switch {
	case len(members) > len(listed):
		return false
	case query == "":
		return (countsAll || len(members) == len(listed)) && sameEntries(members, listed[:len(members)])
	case query == "?$top=1":
		return countsAll && sameEntries(members, listed[:1])
	default:
		return sameEntries(members, listed[len(listed)-1:])
	}
}

func sameEntries(a, b []object) bool {
	return slices.EqualFunc(a, b, func(x, y object) bool { return x.Link() == y.Link() && printOf(x) == printOf(y) })
}
