// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"cmp"
	"net"
	"net/url"

	"ferrite/cluster/conductor/internal/catalogurl"
	"ferrite/deploy/bootserver"
	"ferrite/internal/config"
)

// directAgents tells the boot server where agents find the API.
func (c *core) directAgents(s *bootserver.Server) {
	named := cmp.Or(s.API, c.cfg.PublicEndpoint)
	s.API = named
	if !c.cfg.onlySocket() {
		s.API = cmp.Or(named, c.apiURL)
	}

	if !c.cfg.asksCatalog() {
		if c.cfg.hiddenFromMachines(named) {
			c.log.Warn("agents are told to find the API where no other machine reaches it: set agent_api_url", "url", named)
		}
		return
	}

	follower := catalogurl.New(c.cfg.Catalog.Account, c.log)
	c.spawn("Keystone's catalog", follower.Run)
	s.CatalogAPI = follower.URL
	if c.cfg.hiddenFromMachines(s.API) { // a machine had better wait for Keystone
		s.API = ""
	}
}

// asksCatalog reports whether agents get the API's URL from Keystone. Unless the site prefers the catalog, it replaces only an address
// that machines cannot use.
func (c Config) asksCatalog() bool {
	available := c.AuthStrategy == "keystone" && c.Catalog.Account.Enabled()
	needed := c.Boot.Listen != "" && c.Boot.API == ""

	own := cmp.Or(c.PublicEndpoint, "http://"+c.APIListen)
	replaces := c.Catalog.Preferred || bootserver.Wildcard(own) || c.hiddenFromMachines(own)
	return available && needed && replaces
}

// hiddenFromMachines reports whether a URL is on loopback, although other hosts boot from this conductor.
func (c Config) hiddenFromMachines(text string) bool {
	u, err := url.Parse(text)
	return err == nil && config.Loopback(net.JoinHostPort(u.Hostname(), "0")) && !config.Loopback(c.Boot.Listen)
}
