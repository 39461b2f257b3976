// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package keystone

import (
	"slices"
	"strings"

	"ferrite/internal/openstack"
)

// serviceType is our name in Keystone's catalog and in access rules.
const serviceType = "baremetal"

// maxRuledPath bounds the work of a match, in bytes. No path of the API is that long.
const maxRuledPath = 1024

// AccessRules are the calls to which an application credential is limited. The zero value allows every call.
type AccessRules struct {
	limited bool
	calls   []openstack.AccessRule // those of our service
}

// newAccessRules keeps the rules of our service. A nil list limits nothing, and an empty one allows nothing.
func newAccessRules(all []openstack.AccessRule) AccessRules {
	a := AccessRules{limited: all != nil}
	for _, r := range all {
		if r.Service == serviceType {
			a.calls = append(a.calls, openstack.AccessRule{Method: r.Method, Path: canonical(r.Path)})
		}
	}
	return a
}

// Limited reports whether there are calls that the rules refuse.
func (a AccessRules) Limited() bool { return a.limited }

// Allow reports whether a call is allowed. The path has its escapes and no query.
func (a AccessRules) Allow(method, path string) bool {
	if !a.limited {
		return true
	}
	path = canonical(path)
	return len(path) <= maxRuledPath && slices.ContainsFunc(a.calls, func(r openstack.AccessRule) bool { return r.Method == method && matches(r.Path, path) })
}

// size is roughly the memory that the rules take, in bytes.
func (a AccessRules) size() (bytes int) {
	for _, r := range a.calls {
		bytes += 64 + len(r.Path)
	}
	return bytes
}

// canonical drops the slashes that the router ignores. Otherwise a rule for "/v1/nodes/*/**" would reach the node itself, as "/v1/nodes/n1/".
func canonical(path string) string {
	for strings.HasPrefix(path, "//") {
		path = path[1:]
	}
	return strings.TrimSuffix(path, "/")
}

// matches reports whether a path fits a pattern. "*" and "{name}" stand for one or more characters of one segment, and "**" for any text.
func matches(pattern, path string) bool {
	ends := make([]bool, len(path)+1) // ends[i]: the pattern so far fits path[:i]
	ends[0] = true
	for pattern != "" && slices.Contains(ends, true) {
		width := 1
		if pattern[0] == '{' {
			width = strings.IndexByte(pattern, '}') + 1
		}
		switch {
		case width == 0:
			return false
		case strings.HasPrefix(pattern, "**"):
			width = 2
			for i := range len(path) {
				ends[i+1] = ends[i+1] || ends[i]
			}
		case pattern[0] == '*' || pattern[0] == '{':
			begun := ends[0]
			ends[0] = false
			for i := range len(path) {
				fits := (begun || ends[i]) && path[i] != '/'
				begun, ends[i+1] = ends[i+1], fits
			}
		default:
			for i := len(path); i > 0; i-- {
				ends[i] = ends[i-1] && path[i-1] == pattern[0]
			}
			ends[0] = false
		}
		pattern = pattern[width:]
	}
	return ends[len(path)]
}
