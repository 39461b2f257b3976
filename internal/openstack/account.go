// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"ferrite/internal/text/textfile"
)

// Kind describes a service.
type Kind struct {
	Name    string   // for messages
	Section string   // of its settings
	Types   []string // in the catalog, best first
	Version string   // of its API, as a path names it
	Project bool     // the ID of the account's project follows the version
	Roles   []string // that the account needs in a project, under the default policies from Zed until today

	// Microversion is the oldest one that Ferrite can use, and is sent with every call; "" = none. Such a service is asked for its versions.
	Microversion string
}

// The services that Ferrite calls.
var (
	Identity = Kind{Name: "Keystone", Section: "keystone_authtoken", Types: []string{"identity"}, Version: "v3"}
	Compute  = Kind{Name: "Nova", Section: "nova", Types: []string{"compute"}, Version: "v2.1", Roles: adminAndService, Microversion: "2.76"} // the first with power updates
	Image    = Kind{Name: "Glance", Section: "glance", Types: []string{"image"}, Version: "v2", Roles: []string{RoleAdmin}}
	Network  = Kind{Name: "Neutron", Section: "neutron", Types: []string{"network"}, Version: "v2.0", Roles: adminAndService}
	Volume   = Kind{Name: "Cinder", Section: "cinder", Types: []string{"block-storage", "volumev3"}, Version: "v3", Project: true, Roles: adminAndService}
)

// BareMetal is Ferrite itself, which is only looked up.
var BareMetal = Kind{Name: "Ferrite", Section: "service_catalog", Types: []string{"baremetal", "bare-metal"}, Version: "v1"}

// Values of auth_type, with keystoneauth's names.
const (
	None                  = "none" // no token is sent
	Password              = "password"
	PasswordV3            = "v3password"
	ApplicationCredential = "v3applicationcredential"
)

// Account holds the settings of one service. The field that contains it names their section: `section:"neutron"`. An ID takes precedence
// over the name beside it.
type Account struct {
	Auth     string `setting:".auth_type"`
	AuthURL  string `setting:".auth_url"`          // Keystone, with or without /v3
	Endpoint string `setting:".endpoint_override"` // "" = from the catalog

	UserID          string `setting:".user_id"`
	User            string `setting:".username"`
	Password        string `setting:".password"`
	UserDomainID    string `setting:".user_domain_id"`
	UserDomain      string `setting:".user_domain_name"`
	ProjectID       string `setting:".project_id"`
	Project         string `setting:".project_name"`
	ProjectDomainID string `setting:".project_domain_id"`
	ProjectDomain   string `setting:".project_domain_name"`
	DefaultDomainID string `setting:".default_domain_id"`
	DefaultDomain   string `setting:".default_domain_name"` // "" = Default
	SystemScope     string `setting:".system_scope"`        // "all" replaces the project

	CredentialID     string `setting:".application_credential_id"`
	CredentialName   string `setting:".application_credential_name"` // of the user
	CredentialSecret string `setting:".application_credential_secret"`

	Region     string   `setting:".region_name"`      // "" = any
	Interfaces []string `setting:".valid_interfaces"` // best first; none = internal, public

	CAFile   string `setting:".cafile"`   // PEM, instead of the system's authorities
	Insecure bool   `setting:".insecure"` // certificates are not checked

	Timeout      time.Duration `setting:".timeout"`       // of one try; 0 = 10 s
	RetryTimeout time.Duration `setting:".retry_timeout"` // of all calls of one part of a flow; 0 = 10 min
	MaxCalls     int           `setting:".max_calls"`     // at a time; 0 = 32

	// MaxConnections to one host, 0 = no limit. It also counts those that are still being opened for calls that have given up.
	MaxConnections int

	// Refusals is shared by all sections of a process, because they often name one account; nil = the service has its own.
	Refusals *Refusals

	// Dial, if set, replaces TCP, so that tests can run on a fake clock.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
}

// Enabled reports whether the settings say where the service is.
func (a Account) Enabled() bool { return a.Endpoint != "" || a.AuthURL != "" }

// Validate names the setting that is missing or wrong. An account that is not enabled is valid.
func (a Account) Validate(k Kind) error {
	if !a.Enabled() {
		return nil
	}
	if err := a.complete(k); err != nil {
		return err
	}
	for _, s := range []setting{{"endpoint_override", a.Endpoint}, {"auth_url", a.AuthURL}} {
		if s.value != "" && !isHTTP(s.value) {
			return fmt.Errorf("%s.%s: wanted http://host:port/path or https://…, without a password, found %q", k.Section, s.key, withoutLogin(s.value))
		}
	}
	for _, i := range a.Interfaces {
		if !slices.Contains([]string{"internal", "public", "admin"}, i) {
			return fmt.Errorf("%s.valid_interfaces holds %q: wanted some of internal, public, admin", k.Section, i)
		}
	}
	if a.CAFile != "" {
		if _, err := textfile.Roots(a.CAFile); err != nil {
			return fmt.Errorf("%s.cafile: %w", k.Section, err)
		}
	}
	return nil
}

type setting struct{ key, value string }

// complete names the first setting that the type of authentication needs and lacks.
func (a Account) complete(k Kind) error {
	user := cmp.Or(a.UserID, a.User)
	var needed []setting
	switch a.Auth {
	case None:
		needed = []setting{{"endpoint_override", a.Endpoint}}
	case Password, PasswordV3:
		needed = []setting{{"auth_url", a.AuthURL}, {"username", user}, {"password", a.Password}, {"project_name", cmp.Or(a.ProjectID, a.Project, a.SystemScope)}}
	case ApplicationCredential:
		needed = []setting{
			{"auth_url", a.AuthURL},
			{"application_credential_id", cmp.Or(a.CredentialID, a.CredentialName)},
			{"application_credential_secret", a.CredentialSecret},
		}
	default:
		return fmt.Errorf("%s.auth_type is %q: wanted none, password or v3applicationcredential", k.Section, a.Auth)
	}
	for _, s := range needed {
		if s.value == "" {
			return fmt.Errorf("%[1]s.%[2]s is empty: %[1]s.auth_type %[3]s needs it", k.Section, s.key, a.Auth)
		}
	}
	if a.Auth == ApplicationCredential && a.CredentialID == "" && user == "" {
		return fmt.Errorf("%[1]s.username is empty: %[1]s.application_credential_name is that of a user; wanted that, or %[1]s.application_credential_id", k.Section)
	}
	return nil
}

// who names the account in errors.
func (a Account) who() string {
	switch user := cmp.Or(a.UserID, a.User); {
	case a.Auth == ApplicationCredential:
		return "application credential " + cmp.Or(a.CredentialID, a.CredentialName)
	case a.ProjectID == "" && a.Project == "":
		return "user " + user
	default:
		return "user " + user + " of project " + cmp.Or(a.ProjectID, a.Project)
	}
}

func isHTTP(text string) bool {
	u, err := url.Parse(text)
	return err == nil && u.Host != "" && u.User == nil && (u.Scheme == "http" || u.Scheme == "https")
}

func withoutLogin(text string) string {
	if i := strings.LastIndexByte(text, '@'); i >= 0 {
		return "..." + text[i:]
	}
	return text
}
