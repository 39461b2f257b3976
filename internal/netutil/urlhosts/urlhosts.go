// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package urlhosts

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// List holds entries like HOST, *.DOMAIN or ADDRESS, each with an optional :PORT, and networks like 192.0.2.0/24.
// The entry * stands for any host.
type List []string

// ErrNotListed says that a URL leads to a host outside the list.
var ErrNotListed = errors.New("not in project_url_hosts")

const (
	anyHost      = "*"
	maxRedirects = 10
)

var (
	hostName = regexp.MustCompile(`^(\*\.)?[\w-]+(\.[\w-]+)*$`)
	scheme   = regexp.MustCompile(`^[a-zA-Z][a-zA-Z0-9+.-]*://`)

	defaultPorts = map[string]string{"http": "80", "https": "443", "oci": "443"}
)

// Validate names the first entry that could match no URL.
func (l List) Validate() error {
	for _, entry := range l {
		if entry == anyHost {
			continue
		}
		host, port := split(entry)
		_, errNetwork := netip.ParsePrefix(entry)
		_, errAddress := netip.ParseAddr(host)
		_, errPort := strconv.ParseUint(port, 10, 16)
		if errNetwork != nil && (errAddress != nil && !hostName.MatchString(host) || port != "" && errPort != nil) {
			return fmt.Errorf("project_url_hosts has %.80q: wanted entries like images.example, *.example:443 or 192.0.2.0/24", entry)
		}
	}
	return nil
}

// Check refuses a text that is a URL of a host outside the list. Other texts pass, and so do file:/// URLs, which name no host.
func (l List) Check(text string) error {
	text = strings.TrimSpace(text)
	if slices.Contains(l, anyHost) || !scheme.MatchString(text) {
		return nil
	}
	switch u, err := url.Parse(text); {
	case err != nil:
		return fmt.Errorf("the URL is malformed, so its host is %w", ErrNotListed)
	case u.Scheme == "file" && u.Host == "", l.has(u):
		return nil
	default:
		return fmt.Errorf("host %.255q is %w", u.Host, ErrNotListed)
	}
}

// CheckRedirect is the http.Client's function of that name. A request that has reached a listed host must stay among the listed hosts,
// because a project may have named its URL. Other URLs are the operator's.
func (l List) CheckRedirect(next *http.Request, via []*http.Request) error {
	next.Header.Del("Referer") // it would hand the query, and so a signature, to the next host
	switch {
	case len(via) >= maxRedirects:
		return fmt.Errorf("it redirects more than %d times", maxRedirects)
	case l.has(via[0].URL) && !l.has(next.URL):
		return fmt.Errorf("it redirects to host %.255q, which is %w", next.URL.Host, ErrNotListed)
	}
	return nil
}

func (l List) has(u *url.URL) bool {
	name, port := normalize(u.Hostname()), u.Port()
	if port == "" {
		port = defaultPorts[u.Scheme]
	}
	address, _ := netip.ParseAddr(name)
	address = address.Unmap()
	return slices.ContainsFunc(l, func(entry string) bool {
		if entry == anyHost {
			return true
		}
		if network, err := netip.ParsePrefix(entry); err == nil {
			return network.Contains(address)
		}
		host, only := split(entry)
		if only != "" && only != port {
			return false
		}
		if listed, err := netip.ParseAddr(host); err == nil {
			return listed.Unmap() == address
		}
		if domain, ok := strings.CutPrefix(host, "*"); ok {
			return !address.IsValid() && hostName.MatchString(name) && strings.HasSuffix(name, domain)
		}
		return host == name
	})
}

// split returns the host of an entry, and its port or "".
func split(entry string) (host, port string) {
	host, port, err := net.SplitHostPort(entry)
	if err != nil {
		host = strings.Trim(entry, "[]")
	}
	return normalize(host), port
}

func normalize(host string) string { return strings.TrimSuffix(strings.ToLower(host), ".") }
