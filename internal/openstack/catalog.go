// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"context"
	"net/url"
	"regexp"
	"strings"
)

// locate returns the address of the service's API, with its version and without a final slash.
func (s *Service) locate(ctx context.Context, catalog []catalogEntry, projectID string) (string, error) {
	a, k := s.account, s.kind
	at := a.Endpoint
	if at == "" {
		if at = a.pick(k, catalog); at == "" {
			return "", lasting("Keystone's catalog has no endpoint of type %s for interface %s in region %q: set %[4]s.endpoint_override, %[4]s.region_name or %[4]s.valid_interfaces",
				k.Types[0], strings.Join(a.interfaces(), " or "), a.Region, k.Section)
		}
	}
	u, err := url.Parse(at)
	if err != nil || !isHTTP(at) {
		return "", lasting("Keystone's catalog says that %s is at %q, which is no URL: set %s.endpoint_override", k.Name, withoutLogin(at), k.Section)
	}
	root, version, project := splitVersion(u.Path)
	if k.Microversion != "" {
		if a.Endpoint != "" || version == k.Version {
			return strings.TrimRight(at, "/"), nil
		}
		u.Path, u.RawPath = root, ""
		return s.discover(ctx, u, at)
	}
	if project == "" && k.Project && projectID != "" {
		project = "/" + projectID
	}
	if version != k.Version && !k.Project {
		project = ""
	}
	u.Path, u.RawPath = root+"/"+k.Version+project, ""
	return u.String(), nil
}

// versioned matches a path that ends in a version of an API, and perhaps a project.
var versioned = regexp.MustCompile(`/(v[0-9]+(?:\.[0-9]+)?)(/[^/]+)?/*$`)

// splitVersion cuts a path into the version and the parts around it; without a version, all of it is the root.
func splitVersion(path string) (root, version, project string) {
	m := versioned.FindStringSubmatch(path)
	if m == nil {
		return strings.TrimRight(path, "/"), "", ""
	}
	return strings.TrimSuffix(path, m[0]), m[1], m[2]
}

func (a Account) interfaces() []string {
	if len(a.Interfaces) > 0 {
		return a.Interfaces
	}
	return []string{"internal", "public"}
}

// pick returns a service's endpoint of the first interface that has one in the region, or "".
func (a Account) pick(k Kind, catalog []catalogEntry) string {
	for _, wanted := range a.interfaces() {
		for _, kind := range k.Types {
			for _, s := range catalog {
				for _, e := range s.Endpoints {
					if s.Type == kind && e.Interface == wanted && (a.Region == "" || a.Region == e.Region || a.Region == e.RegionID) {
						return e.URL
					}
				}
			}
		}
	}
	return ""
}
