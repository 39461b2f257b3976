// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package imageserver

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"

	"ferrite/internal/netutil/ciphers"
	"ferrite/internal/netutil/trust"
	"ferrite/internal/text/textfile"
)

// Config holds the settings for the servers of images, kernels and other files.
type Config struct {
	VerifyCA string   `setting:"webserver_verify_ca"` // see Trust
	Strategy string   `setting:"deploy.image_server_auth_strategy"`
	User     string   `setting:"deploy.image_server_user"`
	Password string   `setting:"deploy.image_server_password"`
	Hosts    []string `setting:"deploy.image_server_hosts"` // that get the login

	TLSMinVersion string `setting:"webserver_tls_minimum_version"`
	TLSCiphers    string `setting:"webserver_tls_ciphers"`

	// Dial, if set, replaces TCP, so that tests can run on a fake clock.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
}

const basic = "http_basic"

// Warnings describes settings that Ironic accepts, and that do less than they seem to.
func (c Config) Warnings() (all []string) {
	if (c.Strategy == basic || c.User != "") && len(c.Hosts) == 0 {
		all = append(all, "the login of deploy.image_server_user is sent to no server: list its servers in deploy.image_server_hosts")
	}
	if c.Strategy != basic && len(c.Hosts) > 0 {
		all = append(all, "deploy.image_server_hosts get no login: set deploy.image_server_auth_strategy to http_basic")
	}
	return append(all, TrustWarnings("webserver_verify_ca", c.VerifyCA)...)
}

// Servers applies a Config.
type Servers struct {
	tls            *tls.Config
	limits         ciphers.Limits
	verifyCA       string
	user, password string
	origins        []string
	dial           func(ctx context.Context, network, address string) (net.Conn, error)
}

// New checks the settings and reads the authorities.
func New(c Config) (*Servers, error) {
	secure, err := Trust("webserver_verify_ca", c.VerifyCA)
	if err != nil {
		return nil, err
	}
	s := &Servers{tls: secure, verifyCA: c.VerifyCA, user: c.User, password: c.Password, dial: c.Dial}
	s.limits = ciphers.Limits{MinVersion: c.TLSMinVersion, Ciphers: c.TLSCiphers}
	if err := s.limits.Validate("webserver_"); err != nil {
		return nil, err
	}
	for i, entry := range c.Hosts {
		if !strings.Contains(entry, "://") {
			entry = "https://" + entry
		}
		u, err := url.Parse(entry)
		if err != nil || origin(u) == "" || u.User != nil || strings.ContainsAny(entry, "*?#") || strings.Trim(u.Path, "/") != "" {
			return nil, fmt.Errorf("entry %d of deploy.image_server_hosts names no single server: wanted one like images.example, images.example:8443 or http://192.0.2.1:8080", i+1)
		}
		s.origins = append(s.origins, origin(u))
	}
	switch {
	case len(c.Hosts) == 0 || c.Strategy != basic:
		s.origins = nil
	case c.User == "" || c.Password == "":
		return nil, errors.New("deploy.image_server_hosts are to get a login: wanted deploy.image_server_user and deploy.image_server_password")
	case strings.Contains(c.User, ":"):
		return nil, errors.New("deploy.image_server_user has a colon, which HTTP basic authentication cannot send")
	}
	return s, nil
}

// origin is the scheme, host and port of a URL in one spelling; "" = it is no URL of a web server.
func origin(u *url.URL) string {
	port := map[string]string{"http": "80", "https": "443"}[u.Scheme]
	number, err := strconv.ParseUint(cmp.Or(u.Port(), port), 10, 16)
	if port == "" || err != nil || u.Hostname() == "" {
		return ""
	}
	return u.Scheme + "://" + net.JoinHostPort(strings.ToLower(u.Hostname()), strconv.FormatUint(number, 10))
}

// LogsIn reports whether the login is sent with requests for a URL.
func (s *Servers) LogsIn(source string) bool {
	if s == nil || len(s.origins) == 0 {
		return false
	}
	u, err := url.Parse(source)
	return err == nil && slices.Contains(s.origins, origin(u))
}

// Transport gives base the authorities, and returns it with the login.
func (s *Servers) Transport(base *http.Transport) http.RoundTripper {
	if s != nil && s.tls != nil {
		base.TLSClientConfig = s.tls.Clone()
	}
	s.Limit(base)
	if s != nil && s.dial != nil {
		base.DialContext = s.dial
	}
	return s.LoggingIn(trust.Follow(base, s.Authorities("")))
}

// Limit keeps a transport to the site's versions and cipher suites of TLS.
func (s *Servers) Limit(t *http.Transport) {
	if s != nil {
		t.TLSClientConfig = s.limits.Apply(t.TLSClientConfig)
	}
}

// Authorities returns what reads the authorities of a setting again (see Trust); "" = those of webserver_verify_ca.
func (s *Servers) Authorities(value string) func() (*x509.CertPool, error) {
	if s != nil {
		value = cmp.Or(value, s.verifyCA)
	}
	if isOn(value) || isOff(value) || isAbsent(value) {
		return trust.File("")
	}
	return trust.File(value)
}

// Connections is a transport that keeps connections open.
type Connections interface {
	http.RoundTripper
	CloseIdleConnections()
}

// LoggingIn adds the login to those requests for the listed servers that have none of their own.
func (s *Servers) LoggingIn(base Connections) http.RoundTripper {
	if s == nil || len(s.origins) == 0 {
		return base
	}
	return login{base, s}
}

type login struct {
	Connections
	servers *Servers
}

// RoundTrip decides for each hop. It changes a copy of the request, so the client has no header that it could pass on to the next one.
func (l login) RoundTrip(req *http.Request) (*http.Response, error) {
	for hop := req; ; hop = hop.Response.Request {
		if !slices.Contains(l.servers.origins, origin(hop.URL)) || req.Header.Get("Authorization") != "" {
			return l.Connections.RoundTrip(req)
		}
		if hop.Response == nil {
			break
		}
	}
	own := req.Clone(req.Context())
	own.SetBasicAuth(l.servers.user, l.servers.password)
	return l.Connections.RoundTrip(own)
}

func isOn(value string) bool {
	return slices.Contains([]string{"", "1", "t", "true", "on", "y", "yes"}, strings.ToLower(value))
}

func isOff(value string) bool {
	return slices.Contains([]string{"0", "f", "false", "off", "n", "no"}, strings.ToLower(value))
}

func isAbsent(file string) bool {
	_, err := os.Stat(file)
	return errors.Is(err, fs.ErrNotExist)
}

// Trust reads a setting that is a boolean or a file of authorities. nil stands for the system's authorities, which also apply if the file
// does not exist, as Ironic documents it.
func Trust(setting, value string) (*tls.Config, error) {
	switch {
	case isOff(value):
		return &tls.Config{InsecureSkipVerify: true}, nil
	case isOn(value), isAbsent(value):
		return nil, nil
	}
	roots, err := textfile.Roots(value)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", setting, err)
	}
	return &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}, nil
}

// TrustWarnings describes a value of such a setting that protects less than a file of authorities.
func TrustWarnings(setting, value string) []string {
	switch {
	case isOff(value):
		return []string{setting + " is false: the certificates of servers are not verified"}
	case !isOn(value) && isAbsent(value):
		return []string{fmt.Sprintf("%s names %s, which does not exist: the system's authorities apply", setting, value)}
	}
	return nil
}
