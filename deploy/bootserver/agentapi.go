// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/url"
	"strings"

	"ferrite/deploy/boot"
	"ferrite/node"
)

// errNoAPI is shown on the machine's screen, so it leaves Keystone's answer to the log.
var errNoAPI = errors.New("the address of the API for agents is unknown: see the log of the conductor, or set agent_api_url")

// Wildcard reports whether a URL has an address that is only good for listening.
func Wildcard(text string) bool {
	u, err := url.Parse(text)
	return err == nil && strings.Contains(text, "://") && !namesHost(u.Hostname())
}

func namesHost(host string) bool { return host != "" && !net.ParseIP(host).IsUnspecified() }

// WithoutWildcards drops the URLs of the boot server that lead nowhere, so that clients get the address that faces them.
func (c Config) WithoutWildcards() Config {
	for _, text := range []*string{&c.URL, &c.BMCURL, &c.TLS.URL} {
		if Wildcard(*text) {
			*text = ""
		}
	}
	return c
}

// externalAPI returns the API's URL for a machine that its BMC boots, which may be outside the provisioning network; "" = the usual one.
func (s *Server) externalAPI(n *node.Node) string {
	if bootsByBMC(n) {
		return s.RedfishAPI
	}
	return ""
}

// configuredAPI returns the API's URLs for a node as the settings have them.
func (s *Server) configuredAPI(n *node.Node) string { return cmp.Or(s.externalAPI(n), s.API) }

// agentAPI returns where a node's agent finds the API. The client is zero for a machine that boots from a CD.
func (s *Server) agentAPI(ctx context.Context, n *node.Node, client boot.Client) (string, error) {
	list := s.configuredAPI(n)
	if s.CatalogAPI != nil && s.externalAPI(n) == "" {
		if listed, err := s.CatalogAPI(ctx); err == nil {
			list = listed
		}
	}
	if list == "" {
		return "", errNoAPI
	}

	apis := strings.Split(list, ",")
	for i, api := range apis {
		if !Wildcard(api) {
			continue
		}
		host, err := s.hostFor(n, client)
		if err != nil {
			return "", err
		}
		u, _ := url.Parse(api) // Wildcard has parsed it
		u.Host = strings.TrimSuffix(net.JoinHostPort(host, u.Port()), ":")
		apis[i] = u.String()
	}
	return strings.Join(apis, ","), nil
}

// hostFor returns the name or address by which a machine knows this conductor. A machine with a CD has asked nothing, so it gets that of
// the boot server, or at last the one that faces its BMC.
func (s *Server) hostFor(n *node.Node, client boot.Client) (string, error) {
	if namesHost(client.Asked) {
		return client.Asked, nil
	}

	bmcHost, _ := s.Drivers.WhereIs(n)
	base, err := s.urlFor(cmp.Or(client.Addr, bmcHost), s.isoUsesTLS(n))
	if err != nil {
		return "", err
	}
	u, err := url.Parse(base)
	if err != nil {
		return "", err
	}
	return u.Hostname(), nil
}
