// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"ferrite/internal/openstack"
)

// Finding is the result of one check.
type Finding struct {
	Subject string // "account", or the key of a setting
	Text    string // what was found, if Err is nil
	UUID    string // of a network that the setting gives by its name, if Err is nil
	Err     error  // what is wrong, with the next step
}

// Check tries the account, and looks up each network and security group of the settings. It changes nothing. Calls are retried until ctx
// ends. After a failed sign-in there is no further finding.
func Check(ctx context.Context, cfg Config) []Finding {
	c, err := newClient(&cfg)
	if err != nil {
		return []Finding{{Subject: "account", Err: err}}
	}
	defer c.service.Close()
	probe := openstack.Call{Method: http.MethodGet, Path: "networks", Query: url.Values{"limit": {"1"}, "fields": {"id"}}, Once: true}
	if err := c.service.Do(ctx, probe, nil); err != nil {
		return []Finding{{Subject: "account", Err: err}}
	}
	all := []Finding{{Subject: "account", Text: "Neutron accepts it", Err: c.seesAll(ctx)}}
	for _, p := range cfg.purposes() {
		if p.network != "" {
			f := Finding{Subject: "neutron." + p.key()}
			var found *network
			if found, f.Err = c.checkNetwork(ctx, p); f.Err == nil {
				f.Text = fmt.Sprintf("network %s of project %s, on the physical networks: %s", found.ID, found.Project, cmp.Or(strings.Join(found.physnets(), ", "), "none"))
			}
			if f.Err == nil && !isUUID(p.network) {
				f.UUID = found.ID
			}
			all = append(all, f)
		}
	}
	if cfg.DHCP.Provider == "neutron" {
		base, err := cfg.DHCP.baseURL()
		all = append(all, Finding{Subject: "dhcp.dhcp_provider", Text: "Neutron sends machines to " + base, Err: err})
	}
	return all
}

func (c *client) checkNetwork(ctx context.Context, p purpose) (*network, error) {
	found, err := c.network(ctx, p.network)
	if err != nil {
		return nil, err
	}
	subnets, err := list[subnet](ctx, c, "subnets", url.Values{"network_id": {found.ID}})
	if err != nil {
		return nil, err
	}
	if len(subnets) == 0 {
		return nil, fmt.Errorf("network %s has no subnet, so a ramdisk gets no address: create one", found.ID)
	}
	for _, id := range p.groups {
		if err := c.service.Do(ctx, openstack.Call{Method: http.MethodGet, Path: "security-groups/" + url.PathEscape(id)}, nil); err != nil {
			return nil, fmt.Errorf("neutron.%s_security_groups: %w", p.key(), err)
		}
	}
	return found, nil
}
