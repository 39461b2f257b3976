// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"net/url"
	"path"
	"strings"
)

func (b *BMC) offersExpand() bool { return b.expands || b.baseboard && b.isGPUServer() }

// expand applies $expand=. to an answer: the resources in its lists take the place of their links.
func (c *call) expand(a answer) answer {
	if a.status != http.StatusOK || !c.r.URL.Query().Has("$expand") {
		return a
	}
	if !c.offersExpand() {
		return failure(http.StatusNotImplemented, "Base.1.8.QueryNotSupported", "Queries are not supported.")
	}

	for key, value := range a.body {
		if list, ok := value.([]object); ok {
			expanded := make([]object, len(list))
			for i, member := range list {
				expanded[i] = c.linked(member)
			}
			a.body[key] = expanded
		}
	}
	return a
}

// linked returns the resource that a link leads to. One that cannot be read stays a link.
func (c *call) linked(link object) object {
	target := text(link, "@odata.id")
	if len(link) != 1 || target == "" {
		return link
	}

	inner := *c
	inner.r = &http.Request{Method: http.MethodGet, URL: &url.URL{Path: target}}
	inner.header, inner.path, inner.id = http.Header{}, strings.TrimSuffix(target, "/"), path.Base(target)
	if a := inner.dispatch(); a.status == http.StatusOK {
		return a.body
	}
	return link
}
