// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"ferrite/internal/openstack"
)

// seesAll returns an error unless the account sees the ports of all projects. Neutron answers 404 for a port that it hides, too.
func (c *client) seesAll(ctx context.Context) error {
	if c.cfg.Account.Auth == openstack.None {
		return nil
	}
	t, err := c.service.Session(ctx)
	if err != nil || t.Has(openstack.RoleAdmin) {
		return err
	}
	if t.Has(openstack.RoleService) {
		if trusted, err := c.trustsService(ctx, t.ProjectID); trusted || err != nil {
			return err
		}
	}
	return fmt.Errorf("user %s of [neutron] has the roles %s: wanted admin and service, to see and bind the ports of other projects", t.User, t.RoleList())
}

// trustsService reports whether Neutron shows the account something that it hides from ordinary users: a port's binding, or the private
// network of another project. Older releases do not know the role service, and Neutron reports neither its release nor its policy.
func (c *client) trustsService(ctx context.Context, own string) (bool, error) {
	var seen struct {
		Ports    []port
		Networks []network
	}
	for path, query := range map[string]url.Values{
		"ports":    {"limit": {"1"}},
		"networks": {"limit": {"20"}, "shared": {"false"}, "router:external": {"false"}},
	} {
		if err := c.service.Do(ctx, openstack.Call{Method: http.MethodGet, Path: path, Query: query}, &seen); err != nil {
			return false, err
		}
	}
	return slices.ContainsFunc(seen.Ports, func(p port) bool { return p.VIFType != "" }) ||
		slices.ContainsFunc(seen.Networks, func(n network) bool { return n.Project != "" && n.Project != own }), nil
}
