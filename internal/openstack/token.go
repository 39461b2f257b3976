// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openstack

import (
	"encoding/json"
	"errors"
	"time"
)

// Token is what Keystone says about a valid token.
type Token struct {
	User, UserID       string // the name is unique only within a domain
	Roles              []string
	System             bool   // scoped to the whole system
	ProjectID, Project string // "" = not scoped to a project
	ProjectDomainID    string
	Expires            time.Time
	AccessRules        []AccessRule // of its application credential; nil = it is not limited

	UserDomainID        string
	OutsideAdminProject bool // Keystone has an admin project, and the token is for another

	catalog []catalogEntry
}

// AccessRule is one kind of call that an application credential may make.
type AccessRule struct{ Service, Method, Path string }

var errNoToken = lasting("%w: it describes no token; wanted Identity API v3 at auth_url", ErrGarbled)

// catalogEntry is one service in Keystone's catalog.
type catalogEntry struct {
	Type      string
	Endpoints []struct {
		Interface, Region, URL string
		RegionID               string `json:"region_id"`
	}
}

// UnmarshalJSON reads Keystone's description of a token. The library's types refuse an expiry without a zone.
func (t *Token) UnmarshalJSON(data []byte) error {
	type named struct{ ID, Name string }
	var answer struct {
		Token struct {
			ExpiresAt     string `json:"expires_at"`
			AdminProject  *bool  `json:"is_admin_project"`
			User, Project struct {
				named
				Domain named
			}
			Roles      []named
			System     struct{ All bool }
			Catalog    []catalogEntry
			Credential struct {
				Rules []AccessRule `json:"access_rules"`
			} `json:"application_credential"`
		}
	}
	a := &answer.Token
	err := json.Unmarshal(data, &answer)
	expires, errTime := parseTime(a.ExpiresAt)
	if errors.Join(err, errTime) != nil {
		return errNoToken
	}
	*t = Token{
		User: a.User.Name, UserID: a.User.ID, System: a.System.All, Expires: expires,
		ProjectID: a.Project.ID, Project: a.Project.Name, ProjectDomainID: a.Project.Domain.ID, AccessRules: a.Credential.Rules, catalog: a.Catalog,
		UserDomainID: a.User.Domain.ID, OutsideAdminProject: a.AdminProject != nil && !*a.AdminProject,
	}
	for _, role := range a.Roles {
		t.Roles = append(t.Roles, role.Name)
	}
	return nil
}

// parseTime reads a time of Keystone's. It omits the zone, UTC, when an application credential's expiry has shortened a token's life.
func parseTime(text string) (time.Time, error) {
	if t, err := time.Parse(time.RFC3339, text); err == nil {
		return t, nil
	}
	return time.Parse("2006-01-02T15:04:05", text)
}
