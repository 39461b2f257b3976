// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"ferrite/internal/openstack"
)

// Any project may give a network any name, also an old network, so neither a name nor an age proves anything. What a tenant cannot choose
// is the project that owns the network (A6).

// network finds a network by its UUID or name.
func (c *client) network(ctx context.Context, nameOrID string) (*network, error) {
	if isUUID(nameOrID) {
		var answer struct{ Network network }
		err := c.service.Do(ctx, openstack.Call{Method: http.MethodGet, Path: "networks/" + strings.ToLower(nameOrID)}, &answer)
		return &answer.Network, err
	}
	known := c.recall(nameOrID)
	found, err := c.named(ctx, nameOrID, known)
	if err != nil {
		return nil, err
	}
	if now := (Origin{found.ID, found.Project}); now != known && c.memory != nil {
		c.memory.Remember(ctx, nameOrID, now)
	}
	return found, nil
}

func (c *client) recall(name string) Origin {
	if c.memory == nil {
		return Origin{}
	}
	return c.memory.Recall(name)
}

// named returns the network that a name stands for. It is the one in the account's own project, or else in the project in which the name
// was found before, or else in a project that owns another network of the settings. Only a name that has never been found may lead to any
// project, and only if it is unique.
func (c *client) named(ctx context.Context, name string, known Origin) (*network, error) {
	t, err := c.service.Session(ctx)
	if err != nil {
		return nil, err
	}
	var found []*network
	if known.Project != "" { // with this filter, tenants cannot make the list too long either
		found, err = c.namedIn(ctx, name, t.ProjectID, known.Project)
	}
	if len(found) == 0 && err == nil {
		found, err = c.namedIn(ctx, name)
	}
	switch {
	case err != nil:
		return nil, err
	case len(found) == 0:
		return nil, fmt.Errorf("the answer of Neutron has no network named %q: check the name, and that the account has the roles admin and service", name)
	case len(found) == 1 && known.Project == "":
		return found[0], nil
	}
	trusted := ownedBy(found, t.ProjectID)
	if len(trusted) == 0 {
		trusted = ownedBy(found, known.Project)
	}
	if len(trusted) == 0 {
		owners, err := c.ownersOfSettings(ctx)
		if err != nil {
			return nil, err
		}
		trusted = ownedBy(found, owners...)
	}
	switch i := slices.IndexFunc(trusted, func(n *network) bool { return n.ID == known.Network }); {
	case i >= 0:
		return trusted[i], nil
	case len(trusted) == 1:
		return trusted[0], nil
	case len(trusted) == 0 && known.Project != "":
		return nil, fmt.Errorf("project %s no longer has a network named %q, and network %s belongs to project %s, which may be a tenant: "+
			"create it again in the first project, or name the right one by its UUID", known.Project, name, found[0].ID, found[0].Project)
	}
	return nil, fmt.Errorf("the answer of Neutron has %d networks named %q, such as %s and %s: name the right one by its UUID", len(found), name, found[0].ID, found[1].ID)
}

// namedIn lists the networks of a name in some projects; none = in all.
func (c *client) namedIn(ctx context.Context, name string, projects ...string) ([]*network, error) {
	filter := url.Values{"name": {name}}
	for _, project := range slices.Compact(projects) {
		if project != "" {
			filter.Add("project_id", project)
		}
	}
	return list[network](ctx, c, "networks", filter)
}

func ownedBy(all []*network, projects ...string) []*network {
	return slices.DeleteFunc(slices.Clone(all), func(n *network) bool { return n.Project == "" || !slices.Contains(projects, n.Project) })
}

// ownersOfSettings returns the projects of the settings' networks, as far as they are known. Agents run in their networks anyway.
func (c *client) ownersOfSettings(ctx context.Context) (projects []string, _ error) {
	for _, p := range c.cfg.purposes() {
		if !isUUID(p.network) {
			projects = append(projects, c.recall(p.network).Project)
			continue
		}
		switch found, err := c.network(ctx, p.network); {
		case err == nil:
			projects = append(projects, found.Project)
		case openstack.Status(err) != http.StatusNotFound:
			return nil, err
		}
	}
	return projects, nil
}
