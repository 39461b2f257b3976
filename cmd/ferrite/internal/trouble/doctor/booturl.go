// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"net"
	"net/url"
	"slices"

	"ferrite/client"
)

// sharedBootURL warns a cluster whose machines boot from a single conductor. An address that is no member's may be a balancer's or a
// floating one, so it raises no warning.
func (e *examination) sharedBootURL(members []client.Member) {
	if !e.valid || len(members) < 2 || e.cfg.Boot.Listen == "" {
		return
	}
	if e.cfg.Neutron.Enabled() && e.cfg.Neutron.DHCP.Provider == "neutron" { // its options follow a takeover
		return
	}

	var found string
	switch at := e.cfg.Boot.WithoutWildcards().URL; {
	case at == "":
		found = "it names no host, so each machine boots from a single conductor"
	case e.leadsToMember(at, members):
		found = at + " leads to a single conductor"
	default:
		return
	}
	e.add(areaBoot.Warn("boot_url", found+"; machines that are booting when it dies wait until their timeout", "an address that outlives a conductor",
		"name a load balancer or a floating address in boot_url and agent_api_url: see docs/guides/BOOT.md"))
}

// leadsToMember reports whether a URL names the boot server's port at a conductor's own address.
func (e *examination) leadsToMember(address string, members []client.Member) bool {
	listenHost, listenPort, _ := net.SplitHostPort(e.cfg.Boot.Listen) // the settings are valid
	u, err := url.Parse(address)
	if err != nil || cmp.Or(u.Port(), "80") != listenPort {
		return false
	}
	own := []string{listenHost}
	for _, m := range members {
		host, _, _ := net.SplitHostPort(m.Gossip)
		own = append(own, m.Name, host)
	}
	if slices.Contains(own, u.Hostname()) {
		return true
	}

	ctx, cancel := context.WithTimeout(e.ctx, doctorTimeout)
	defer cancel()
	resolved, _ := net.DefaultResolver.LookupHost(ctx, u.Hostname()) // only the machines may know the name
	return len(resolved) == 1 && slices.Contains(own, resolved[0])
}
