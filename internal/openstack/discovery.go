// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

// discover asks a service at its root which versions it has, as keystoneauth does. at is its address in the catalog. Of the links in the
// answer only the path counts: behind a proxy, scheme and host are often internal.
func (s *Service) discover(ctx context.Context, root *url.URL, at string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, s.account.Timeout)
	defer cancel()
	k, call := s.kind, Call{Method: http.MethodGet}
	q, err := call.request(ctx, &session{endpoint: root.String()})
	if err != nil {
		return "", s.failed(call, lastingError{cause(err)})
	}
	r, err := s.bounded.Do(q)
	if err != nil {
		return "", s.failed(call, cause(err))
	}
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return "", s.failed(call, cause(err))
	}
	if err := refusal(k.Name, call.String(), r.StatusCode, body); Temporary(err) {
		return "", err
	}
	var answer struct {
		Versions []struct {
			ID      string
			Version string // the newest microversion
			Links   []struct{ Rel, Href string }
		}
	}
	if listed := r.StatusCode <= http.StatusMultipleChoices && json.Unmarshal(body, &answer) == nil; !listed {
		return strings.TrimRight(at, "/"), nil // without a list of versions, the catalog is trusted
	}
	for _, v := range answer.Versions {
		if v.ID != k.Version {
			continue
		}
		if older(v.Version, k.Microversion) {
			return "", lasting("%s at %s knows microversions up to %s: wanted %s", k.Name, at, oneLine(v.Version), k.Microversion)
		}
		path := root.Path + "/" + k.Version
		for _, l := range v.Links {
			if to, err := url.Parse(l.Href); err == nil && l.Rel == "self" && strings.HasPrefix(to.Path, root.Path+"/") && (to.Host == "" || to.Host == root.Host) {
				path = strings.TrimRight(to.Path, "/")
				break
			}
		}
		root.Path = path
		return root.String(), nil
	}
	return "", lasting("%s at %s has no API %s", k.Name, at, k.Version)
}

// older reports whether a microversion such as "2.72" is below another. One that cannot be read is not.
func older(a, b string) bool {
	majorA, minorA, okA := numbers(a)
	majorB, minorB, okB := numbers(b)
	return okA && okB && (majorA < majorB || majorA == majorB && minorA < minorB)
}

func numbers(version string) (major, minor int, ok bool) {
	a, b, _ := strings.Cut(version, ".")
	major, errA := strconv.Atoi(a)
	minor, errB := strconv.Atoi(b)
	return major, minor, errA == nil && errB == nil
}
