// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nova

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// apiVersion is the one of Nova's APIs that has microversions.
const apiVersion = "v2.1"

// service is an entry of Keystone's catalogue.
type service struct {
	Type      string `json:"type"`
	Endpoints []struct {
		Interface string `json:"interface"`
		Region    string `json:"region"`
		RegionID  string `json:"region_id"`
		URL       string `json:"url"`
	} `json:"endpoints"`
}

// find is the address of Nova's API v2.1, wherever the catalogue points: to it, to another version, or to the root, as
// keystoneauth finds it for Ironic.
func (c *Caller) find(ctx context.Context, catalogue []service) (string, error) {
	at := c.cfg.pick(catalogue)
	if at == "" {
		return "", &refusal{fmt.Sprintf("Keystone's catalogue has no endpoint of type compute for interfaces %v in region %q: set nova.endpoint_override, nova.region_name or nova.valid_interfaces", c.cfg.interfaces(), c.cfg.Region)}
	}
	u, err := url.Parse(at)
	if err != nil || u.Host == "" {
		return "", &refusal{fmt.Sprintf("Keystone's catalogue says that Nova is at %q, which is no URL: set nova.endpoint_override", at)}
	}
	root, version := split(u.Path)
	if version == apiVersion {
		return at, nil
	}
	u.Path, u.RawPath = root, ""
	return c.discover(ctx, u, at)
}

// versioned matches a path that ends in a version of the API, and perhaps a project.
var versioned = regexp.MustCompile(`/(v[0-9]+(?:\.[0-9]+)?)(?:/[^/]+)?/*$`)

// split cuts a path into what is before the version and the version, "" = it has none.
func split(at string) (root, version string) {
	m := versioned.FindStringSubmatchIndex(at)
	if m == nil {
		return strings.TrimRight(at, "/"), ""
	}
	return at[:m[0]], at[m[2]:m[3]]
}

// discover asks Nova which versions it has. Of their links only the path counts: behind a proxy, scheme and host are often
// internal.
func (c *Caller) discover(ctx context.Context, root *url.URL, at string) (string, error) {
	answer, err := c.get(ctx, strings.TrimRight(root.String(), "/")+"/")
	if err != nil {
		return "", err
	}
	if answer.passing() {
		return "", answer.errorf("Nova failed")
	}
	var told struct {
		Versions []struct {
			ID      string `json:"id"`
			Version string `json:"version"` // the newest microversion
			Links   []struct {
				Rel  string `json:"rel"`
				Href string `json:"href"`
			} `json:"links"`
		} `json:"versions"`
	}
	if listed := answer.status <= http.StatusMultipleChoices && json.Unmarshal(answer.body, &told) == nil; !listed {
		return at, nil // without a version list, trust the catalogue, as keystoneauth does
	}
	for _, v := range told.Versions {
		if v.ID != apiVersion {
			continue
		}
		if older(v.Version, microversion) {
			return "", &refusal{fmt.Sprintf("Nova at %s knows microversions up to %s: wanted %s, which takes power updates", at, v.Version, microversion)}
		}
		for _, l := range v.Links {
			if to, err := url.Parse(l.Href); err == nil && l.Rel == "self" && strings.HasPrefix(to.Path, root.Path+"/") && (to.Host == "" || to.Host == root.Host) {
				root.Path = to.Path
				return root.String(), nil
			}
		}
		root.Path = path.Join("/", root.Path, apiVersion)
		return root.String(), nil
	}
	return "", &refusal{fmt.Sprintf("Nova at %s has no API %s: wanted that, because it alone takes power updates", at, apiVersion)}
}

// older reports whether a microversion "2.72" is below another; one that cannot be read is not.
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

func (c Config) interfaces() []string {
	if len(c.Interfaces) > 0 {
		return c.Interfaces
	}
	return []string{"internal", "public"}
}

// pick finds Nova in a catalogue: the first interface that has an endpoint in the region.
func (c Config) pick(catalogue []service) string {
	for _, want := range c.interfaces() {
		for _, s := range catalogue {
			if s.Type != "compute" {
				continue
			}
			for _, e := range s.Endpoints {
				if e.Interface == want && (c.Region == "" || c.Region == e.Region || c.Region == e.RegionID) {
					return e.URL
				}
			}
		}
	}
	return ""
}
