// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"ferrite/httpapi"
	"ferrite/openstack/keystone"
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

// newAPI makes the API server with the configured authentication.
func (c Config) newAPI(api httpapi.Config) (_ *httpapi.Server, err error) {
	switch c.AuthStrategy {
	case "http_basic":
		api.HtpasswdFile, api.RolesFile = c.HtpasswdFile, c.RolesFile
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
