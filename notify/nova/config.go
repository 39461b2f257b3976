// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nova

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"ferrite/internal/textfile"
)

// Authentication types (nova.auth_type), with keystoneauth's names.
const (
	None                  = "none"                    // no token: tests, and a Nova behind noauth
	Password              = "password"                // name and password at Keystone, API v3
	PasswordV3            = "v3password"              // the same
	ApplicationCredential = "v3applicationcredential" // id, or name and user, and secret
)

// Config of a Caller. Options of Ironic's group [nova] keep their names.
type Config struct {
	Auth     string `setting:"nova.auth_type"`         // one of those above
	Endpoint string `setting:"nova.endpoint_override"` // "http://nova.example:8774/v2.1"; "" = from Keystone's catalogue

	AuthURL         string `setting:"nova.auth_url"` // Keystone, with or without /v3
	User            string `setting:"nova.username"`
	Password        string `setting:"nova.password"`
	UserDomainID    string `setting:"nova.user_domain_id"`   // overrides the name
	UserDomain      string `setting:"nova.user_domain_name"` // "" = Default
	ProjectID       string `setting:"nova.project_id"`       // overrides the name
	Project         string `setting:"nova.project_name"`
	ProjectDomainID string `setting:"nova.project_domain_id"`   // overrides the name
	ProjectDomain   string `setting:"nova.project_domain_name"` // "" = Default

	CredentialID     string `setting:"nova.application_credential_id"`
	CredentialName   string `setting:"nova.application_credential_name"` // of User
	CredentialSecret string `setting:"nova.application_credential_secret"`

	Region     string   `setting:"nova.region_name"`      // "" = any
	Interfaces []string `setting:"nova.valid_interfaces"` // best first; none = internal, public

	CAFile   string        `setting:"nova.cafile"`   // PEM, instead of the system's
	Insecure bool          `setting:"nova.insecure"` // do not check certificates
	Timeout  time.Duration `setting:"nova.timeout"`  // of one HTTP request; 0 = the default

	Logger *slog.Logger
	Pause  func(try int) time.Duration // before try 2 and 3; nil = about 1 s, 2 s
}

// Configured reports whether Endpoint or AuthURL is set.
func (c Config) Configured() bool { return c.Endpoint != "" || c.AuthURL != "" }

// Validate reports an invalid setting.
func (c Config) Validate() error {
	if !c.Configured() {
		return nil
	}
	switch c.Auth {
	case None:
		if c.Endpoint == "" {
			return errors.New("nova.endpoint_override is empty: nova.auth_type none has no catalogue to find Nova in")
		}
	case Password, PasswordV3:
		if err := c.need(setting{"nova.auth_url", c.AuthURL}, setting{"nova.username", c.User}, setting{"nova.password", c.Password}, setting{"nova.project_name", cmp.Or(c.ProjectID, c.Project)}); err != nil {
			return err
		}
	case ApplicationCredential:
		if err := c.need(setting{"nova.auth_url", c.AuthURL}, setting{"nova.application_credential_id", cmp.Or(c.CredentialID, c.CredentialName)}, setting{"nova.application_credential_secret", c.CredentialSecret}); err != nil {
			return err
		}
		if c.CredentialID == "" && c.User == "" {
			return errors.New("nova.username is empty: nova.application_credential_name is that of a user; wanted that, or nova.application_credential_id")
		}
	default:
		return fmt.Errorf("nova.auth_type is %q: wanted none, password or v3applicationcredential", c.Auth)
	}
	for _, u := range []struct{ key, value string }{{"nova.endpoint_override", c.Endpoint}, {"nova.auth_url", c.AuthURL}} {
		if u.value == "" {
			continue
		}
		if p, err := url.Parse(u.value); err != nil || p.Host == "" || p.Scheme != "http" && p.Scheme != "https" || p.User != nil {
			return fmt.Errorf("%s: wanted http://host:port/path or https://…, without a password, found %q", u.key, redact(u.value))
		}
	}
	for _, i := range c.Interfaces {
		if !slices.Contains([]string{"internal", "public", "admin"}, i) {
			return fmt.Errorf("nova.valid_interfaces holds %q: wanted some of internal, public, admin", i)
		}
	}
	if _, err := c.trust(); err != nil {
		return err
	}
	return nil
}

type setting struct{ key, value string }

// need names the first of these that is empty.
func (c Config) need(all ...setting) error {
	for _, s := range all {
		if s.value == "" {
			return fmt.Errorf("%s is empty: nova.auth_type %s needs it; none signs in nowhere", s.key, c.Auth)
		}
	}
	return nil
}

func redact(text string) string {
	if i := strings.LastIndexByte(text, '@'); i >= 0 {
		return "..." + text[i:]
	}
	return text
}

// trust reads cafile.
func (c Config) trust() (*x509.CertPool, error) {
	if c.CAFile == "" {
		return nil, nil
	}
	pool, err := textfile.Roots(c.CAFile)
	if err != nil {
		return nil, fmt.Errorf("nova.cafile: %w", err)
	}
	return pool, nil
}

// client is the HTTP client for Nova and Keystone.
func (c Config) client() (*http.Client, error) {
	pool, err := c.trust()
	if err != nil {
		return nil, err
	}
	return &http.Client{
		Timeout: c.Timeout,
		// A redirect can turn a POST into a GET, so report it instead of following it.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{
			Proxy:               http.ProxyFromEnvironment,
			DialContext:         (&net.Dialer{Timeout: c.Timeout}).DialContext,
			TLSClientConfig:     &tls.Config{RootCAs: pool, InsecureSkipVerify: c.Insecure, MinVersion: tls.VersionTLS12}, //nolint:gosec // nova.insecure, as in Ironic
			TLSHandshakeTimeout: c.Timeout, MaxIdleConnsPerHost: 1, IdleConnTimeout: 60 * time.Second,
		},
	}, nil
}
