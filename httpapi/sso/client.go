// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sso

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"sync"
	"time"

	"ferrite/internal/netutil/trust"
	"ferrite/internal/text/textfile"
)

const (
	// Timeout bounds a call with all its requests to an issuer.
	Timeout = 10 * time.Second

	maxAnswer = 1 << 20 // bytes
)

// Settings are the options of the group oidc.
type Settings struct {
	Issuer             string        `setting:"oidc.issuer"`    // "" = off
	ClientID           string        `setting:"oidc.client_id"` // "" = nobody signs in, and only tokens are verified
	ClientSecret       string        `setting:"oidc.client_secret"`
	DeviceClientID     string        `setting:"oidc.device_client_id"` // "" = the same client
	DeviceClientSecret string        `setting:"oidc.device_client_secret"`
	Audience           string        `setting:"oidc.audience"` // "" = ClientID
	Scopes             []string      `setting:"oidc.scopes"`
	GroupsClaim        string        `setting:"oidc.groups_claim"`
	UserClaim          string        `setting:"oidc.user_claim"` // "" = the first of nameClaims
	CAFile             string        `setting:"oidc.cafile"`
	RolesFile          string        `setting:"oidc.roles_file"`
	SessionLifetime    time.Duration `setting:"oidc.session_lifetime"` // also the greatest age of an issuer's token
	TokenGrace         time.Duration `setting:"oidc.token_grace"`      // how long after a sign-in the user's API tokens work
}

// Client speaks to the issuer of the settings, and verifies the tokens of further ones.
type Client struct {
	Settings
	http *http.Client
	own  *issuer

	mu     sync.Mutex // guards others
	others map[string]*issuer
}

// New returns a client. An error names the setting that cannot be used.
func New(s Settings) (*Client, error) {
	if err := CheckURL(s.Issuer); err != nil {
		return nil, fmt.Errorf("oidc.issuer: %w", err)
	}
	roots, err := rootsWith(s.CAFile)
	if err != nil {
		return nil, fmt.Errorf("oidc.cafile: %w", err)
	}
	s.Audience = cmp.Or(s.Audience, s.ClientID)
	transport := trust.Follow(&http.Transport{
		Proxy: http.ProxyFromEnvironment, IdleConnTimeout: time.Minute, TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12},
	}, func() (*x509.CertPool, error) { return rootsWith(s.CAFile) })
	c := &Client{Settings: s, http: &http.Client{Transport: guarded{transport}, Timeout: Timeout}, others: map[string]*issuer{}}
	c.own = &issuer{url: s.Issuer, http: c.http}
	return c, nil
}

// Close closes idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// rootsWith returns the system's authorities and those of a file: one issuer may be public, and another private.
func rootsWith(file string) (*x509.CertPool, error) {
	roots, err := x509.SystemCertPool()
	if reloaded := trust.System(); reloaded != nil {
		roots = reloaded.Clone()
	} else if err != nil {
		roots = x509.NewCertPool()
	}
	if file == "" {
		return roots, nil
	}
	more, err := textfile.Certificates(file)
	for _, cert := range more {
		roots.AddCert(cert)
	}
	return roots, err
}

// CheckURL refuses an address of an issuer at which others could read or change the traffic.
func CheckURL(address string) error {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.User != nil {
		return errors.New("wanted a URL like https://login.example/realms/company, without a login in it")
	}
	ip, _ := netip.ParseAddr(u.Hostname())
	local := u.Hostname() == "localhost" || ip.IsLoopback()
	if u.Scheme == "https" || u.Scheme == "http" && local {
		return nil
	}
	return fmt.Errorf("wanted https, or http on this host, found %s://%s", u.Scheme, u.Host)
}

// guarded applies CheckURL to every request, redirects included, and bounds the answers.
type guarded struct{ *trust.Transport }

func (g guarded) RoundTrip(q *http.Request) (*http.Response, error) {
	if err := CheckURL(q.URL.String()); err != nil {
		return nil, err
	}
	r, err := g.Transport.RoundTrip(q)
	if err == nil {
		r.Body = http.MaxBytesReader(nil, r.Body, maxAnswer)
	}
	return r, err
}
