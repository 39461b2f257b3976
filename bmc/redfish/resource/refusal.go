// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package resource

import (
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Refusal is what a BMC has said when it turned down the form of a request. The zero value names nothing.
type Refusal struct{ said string }

// refusals are the statuses that blame the request's form. The others blame the login or the moment, or leave the outcome open.
var refusals = []int{
	http.StatusBadRequest, http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusUnsupportedMediaType,
	http.StatusUnprocessableEntity, http.StatusNotImplemented,
}

// Refused reports whether the BMC has certainly not carried out a request, so that another form of it may be tried.
func Refused(err error) (Refusal, bool) {
	e, ok := errors.AsType[*Error](err)
	if !ok || !slices.Contains(refusals, e.Status) {
		return Refusal{}, false
	}
	return Refusal{e.searchable}, true
}

// Names reports whether the refusal has one of the names as a whole word: a property, a value, or the last part of a MessageId.
func (r Refusal) Names(names ...string) bool {
	words := strings.FieldsFunc(strings.ToLower(r.said), func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) })
	return slices.ContainsFunc(names, func(name string) bool { return slices.Contains(words, strings.ToLower(name)) })
}

// PathBelow returns the first path in the refusal that is one level below a resource, "" if there is none. Only the last
// element is taken from the BMC, so the path cannot lead to another host or another machine.
func (r Refusal) PathBelow(parent string) string {
	parent = strings.TrimSuffix(parent, "/") + "/"
	for _, path := range pathInText.FindAllString(r.said, -1) {
		name, below := strings.CutPrefix(strings.TrimRight(path, "./"), parent)
		if below && plainName.MatchString(name) {
			return parent + name
		}
	}
	return ""
}

var (
	pathInText = regexp.MustCompile(`/[^\s"'(),;<>]+`)
	plainName  = regexp.MustCompile(`^\w+$`)
)
