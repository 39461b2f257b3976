// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package keystone

import (
	"cmp"
	"errors"
	"net/url"
	"strings"
	"time"

	"ferrite/internal/openstack"
)

// Config configures a Validator. The settings keep the names that they have in ironic.conf.
type Config struct {
	AuthURL   string `setting:"keystone_authtoken.auth_url"`
	PublicURL string `setting:"keystone_authtoken.www_authenticate_uri"` // where clients get tokens; "" = AuthURL

	User             string `setting:"keystone_authtoken.username"`
	Password         string `setting:"keystone_authtoken.password"`
	UserDomainID     string `setting:"keystone_authtoken.user_domain_id"`
	UserDomain       string `setting:"keystone_authtoken.user_domain_name"`
	ProjectID        string `setting:"keystone_authtoken.project_id"`
	Project          string `setting:"keystone_authtoken.project_name"`
	ProjectDomainID  string `setting:"keystone_authtoken.project_domain_id"`
	ProjectDomain    string `setting:"keystone_authtoken.project_domain_name"`
	CredentialID     string `setting:"keystone_authtoken.application_credential_id"`
	CredentialSecret string `setting:"keystone_authtoken.application_credential_secret"`

	Timeout   time.Duration `setting:"keystone_authtoken.http_connect_timeout"` // of one validation; above 0
	CacheTime time.Duration `setting:"keystone_authtoken.token_cache_time"`     // 0 = ask for every request
	CAFile    string        `setting:"keystone_authtoken.cafile"`               // "" = the system's authorities
	Insecure  bool          `setting:"keystone_authtoken.insecure"`             // Keystone's certificate is not checked

	Refusals *openstack.Refusals // see openstack.Account
}

// Validate names the setting that is missing or wrong.
func (c Config) Validate() error {
	switch {
	case !isHTTP(c.AuthURL):
		return errors.New("keystone_authtoken.auth_url is empty or no plain URL: auth_strategy keystone needs one like https://keystone.example:5000")
	case c.PublicURL != "" && !isHTTP(c.PublicURL):
		return errors.New("keystone_authtoken.www_authenticate_uri is no plain URL: wanted one like https://keystone.example:5000")
	case (c.CredentialID == "") != (c.CredentialSecret == ""):
		return errors.New("keystone_authtoken.application_credential_id and application_credential_secret go together: wanted both or neither")
	case c.CredentialID == "" && (c.User == "" || c.Password == "" || cmp.Or(c.ProjectID, c.Project) == ""):
		return errors.New("keystone_authtoken has no complete account to validate tokens with: wanted username, password and project_name, or an application credential")
	}
	return nil
}

func isHTTP(text string) bool {
	u, err := url.Parse(text)
	return err == nil && u.Host != "" && u.User == nil && (u.Scheme == "http" || u.Scheme == "https")
}

// account returns the validator's own account. It calls Keystone at auth_url, whatever the catalog says.
func (c Config) account() openstack.Account {
	a := openstack.Account{
		Auth: openstack.Password, AuthURL: c.AuthURL, Endpoint: strings.TrimSuffix(strings.TrimRight(c.AuthURL, "/"), "/v3") + "/v3",
		CAFile: c.CAFile, Insecure: c.Insecure, Timeout: c.Timeout, MaxCalls: maxCalls, MaxConnections: maxConnections, Refusals: c.Refusals,
		User: c.User, Password: c.Password, UserDomainID: c.UserDomainID, UserDomain: c.UserDomain,
		ProjectID: c.ProjectID, Project: c.Project, ProjectDomainID: c.ProjectDomainID, ProjectDomain: c.ProjectDomain,
	}
	if c.CredentialID != "" {
		a.Auth, a.CredentialID, a.CredentialSecret = openstack.ApplicationCredential, c.CredentialID, c.CredentialSecret
	}
	return a
}
