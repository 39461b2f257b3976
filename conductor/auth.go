// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"ferrite/httpapi"
	"ferrite/internal/sso"
	"ferrite/openstack/keystone"
	"ferrite/persistence"
)

// Keystone holds the settings of auth_strategy keystone.
type Keystone struct {
	keystone.Config
	ElevateService bool   `setting:"rbac_service_role_elevated_access"`
	ServiceProject string `setting:"rbac_service_project_name"`
}

// CheckRoles reports why a roles_file cannot be used.
func CheckRoles(file string) error {
	_, err := httpapi.ReadRoles(file)
	return err
}

// CompanyIssuers returns the issuers that oidc.roles_file names, or why the file cannot be used.
func CompanyIssuers(s sso.Settings) ([]string, error) {
	grants, err := httpapi.ReadGrants(s)
	return grants.Issuers(), err
}

// lineage identifies the history of the log for API tokens (A8). Until the log has been judged, it is that of no token.
func (c *Conductor) lineage() httpapi.Lineage {
	if c.stage.Load() < serving {
		return httpapi.Lineage{}
	}
	recovery, _ := c.store.Get(persistence.RecoveryKey)
	return httpapi.Lineage{Cluster: c.identity, Recovered: recovery.Rev, Doubted: c.trust().Doubted}
}

// newAPI makes the API server with the configured authentication.
func (c Config) newAPI(api httpapi.Config) (_ *httpapi.Server, err error) {
	switch c.AuthStrategy {
	case "http_basic":
		api.HtpasswdFile, api.RolesFile, api.Company = c.HtpasswdFile, c.RolesFile, c.Company
	case "keystone":
		k := c.Keystone
		if api.Tokens, err = keystone.NewValidator(k.Config); err != nil {
			return nil, err
		}
		if k.ElevateService {
			api.ServiceProject = k.ServiceProject
		}
	}
	return httpapi.New(api)
}
