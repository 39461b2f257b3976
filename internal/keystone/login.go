// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package keystone

import (
	"cmp"
	"strings"
)

// Login is the account of a service. An ID takes precedence over the name beside it; domains default to "Default".
type Login struct {
	User, Password                 string
	UserDomainID, UserDomain       string
	ProjectID, Project             string
	ProjectDomainID, ProjectDomain string

	ByCredential                                   bool // sign in with the application credential instead of the password
	CredentialID, CredentialName, CredentialSecret string
}

// TokensURL returns the address of tokens below an auth_url, which may end in /v3.
func TokensURL(authURL string) string {
	return strings.TrimSuffix(strings.TrimRight(authURL, "/"), "/v3") + "/v3/auth/tokens"
}

// The parts of a Keystone request. Of an id and a name the id is sent.
type (
	domain struct {
		ID   string `json:"id,omitempty"`
		Name string `json:"name,omitempty"`
	}
	named struct {
		ID     string  `json:"id,omitempty"`
		Name   string  `json:"name,omitempty"`
		Domain *domain `json:"domain,omitempty"`
	}
	user struct {
		named
		Password string `json:"password,omitempty"`
	}
	passwordAuth struct {
		User user `json:"user"`
	}
	credentialAuth struct {
		ID     string `json:"id,omitempty"`
		Name   string `json:"name,omitempty"`
		Secret string `json:"secret"`
		User   *named `json:"user,omitempty"`
	}
	identity struct {
		Methods    []string        `json:"methods"`
		Password   *passwordAuth   `json:"password,omitempty"`
		Credential *credentialAuth `json:"application_credential,omitempty"`
	}
	scope struct {
		Project named `json:"project"`
	}
	authRequest struct {
		Auth struct {
			Identity identity `json:"identity"`
			Scope    *scope   `json:"scope,omitempty"`
		} `json:"auth"`
	}
)

// within names something in a domain.
func within(name, domainID, domainName string) named {
	if domainID != "" {
		return named{Name: name, Domain: &domain{ID: domainID}}
	}
	return named{Name: name, Domain: &domain{Name: cmp.Or(domainName, "Default")}}
}

// Request returns the body that asks for a token, to be encoded as JSON.
func (l Login) Request() any {
	var q authRequest
	who := within(l.User, l.UserDomainID, l.UserDomain)
	if l.ByCredential { // the credential implies its project
		a := &credentialAuth{ID: l.CredentialID, Secret: l.CredentialSecret}
		if a.ID == "" {
			a.Name, a.User = l.CredentialName, &who
		}
		q.Auth.Identity = identity{Methods: []string{"application_credential"}, Credential: a}
		return q
	}
	q.Auth.Identity = identity{Methods: []string{"password"}, Password: &passwordAuth{user{who, l.Password}}}
	q.Auth.Scope = &scope{within(l.Project, l.ProjectDomainID, l.ProjectDomain)}
	if l.ProjectID != "" {
		q.Auth.Scope.Project = named{ID: l.ProjectID}
	}
	return q
}
