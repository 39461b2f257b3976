// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"ferrite/internal/openstack"
)

// These bound a list over all its pages. All lists are filtered by one node, network or name.
const (
	maxListed      = 10000
	maxListedBytes = 4 << 20
)

// client reads from Neutron with the conductor's account.
type client struct {
	service *openstack.Service
	cfg     *Config
	memory  Memory // nil = names are not remembered
}

func newClient(cfg *Config) (*client, error) {
	s, err := openstack.New(openstack.Network, cfg.Account)
	if err != nil {
		return nil, err
	}
	if cfg.Transport != nil {
		s.Via(cfg.Transport)
	}
	return &client{service: s, cfg: cfg, memory: cfg.Memory}, nil
}

// list returns all pages of a collection. Only the marker is taken from a link, whose host may be one behind a proxy.
func list[T any](ctx context.Context, c *client, path string, filter url.Values) ([]*T, error) {
	name := strings.ReplaceAll(path, "-", "_")
	call := openstack.Call{Method: http.MethodGet, Path: path, Query: filter}
	var all []*T
	size := 0
	for range maxListed {
		var answer map[string]json.RawMessage
		err := c.service.Do(ctx, call, &answer)
		if call.Query.Has("marker") && openstack.Status(err) == http.StatusNotFound { // the last one of the page before is gone
			all, size, call.Query = nil, 0, filter
			continue
		}
		if err != nil {
			return nil, err
		}
		var page []*T
		if json.Unmarshal(answer[name], &page) != nil || slices.Contains(page, nil) {
			return nil, fmt.Errorf("the answer of Neutron to %s has no list of %s", call, name)
		}
		next := nextPage(answer[name+"_links"])
		if all, size = append(all, page...), size+len(answer[name]); len(all) > maxListed || size > maxListedBytes {
			break
		}
		if len(page) == 0 || !next.Has("marker") {
			return all, nil
		}
		call.Query = maps.Clone(filter)
		for _, key := range []string{"marker", "limit"} {
			if next.Has(key) {
				call.Query.Set(key, next.Get(key))
			}
		}
	}
	return nil, fmt.Errorf("the answer of Neutron to %s has more than %d %s, or %d MiB: wanted its filter applied", call, maxListed, name, maxListedBytes>>20)
}

// nextPage returns the query of the link to the next page; nil = there is none.
func nextPage(raw json.RawMessage) url.Values {
	var links []struct{ Rel, Href string }
	_ = json.Unmarshal(raw, &links) // a list of one page has none
	for _, l := range links {
		if u, err := url.Parse(l.Href); err == nil && l.Rel == "next" {
			return u.Query()
		}
	}
	return nil
}

// refused reports whether Neutron has answered with an error of that type. A proxy's answer has none.
func refused(err error, kind string) bool {
	e, ok := errors.AsType[*openstack.Error](err)
	return ok && e.Err == nil && e.Type == kind
}

// network is what Neutron shows of a network.
type network struct {
	ID       string `json:"id"`
	Project  string `json:"project_id"`
	MTU      int    `json:"mtu"`
	Physnet  string `json:"provider:physical_network"`
	Segments []struct {
		Physnet string `json:"provider:physical_network"`
	} `json:"segments"`
}

// physnets returns the physical networks that it lies on; none = they are not known.
func (n *network) physnets() []string {
	names := []string{n.Physnet}
	for _, s := range n.Segments {
		names = append(names, s.Physnet)
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" })
}

// subnet is what Neutron shows of a subnet.
type subnet struct {
	ID      string `json:"id"`
	Version int    `json:"ip_version"`
	V6Mode  string `json:"ipv6_address_mode"`
}
