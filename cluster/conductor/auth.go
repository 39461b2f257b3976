// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"

	"ferrite/httpapi"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/sso"
	"ferrite/internal/openstack"
	"ferrite/internal/openstack/keystone"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
)

// Keystone holds the settings of auth_strategy keystone.
type Keystone struct {
	keystone.Config
	ElevateService bool   `setting:"rbac_service_role_elevated_access"`
	ServiceProject string `setting:"rbac_service_project_name"`

	PolicyFiles policy.Files
}

// shareRefusals gives all sections that sign in to Keystone one pause for each account.
func (c *Config) shareRefusals() {
	c.Keystone.Refusals = new(openstack.Refusals)
	for _, a := range []*openstack.Account{&c.Nova.Account, &c.Glance.Account, &c.Neutron.Account, &c.Cinder.Account, &c.Catalog.Account} {
		a.Refusals = c.Keystone.Refusals
	}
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

// lineage identifies the history of the log for API tokens and blocks (A8, A10). Until the log has been judged, it is that of no token.
func (c *core) lineage() httpapi.Lineage {
	s := c.serving.Load()
	if s == nil {
		return httpapi.Lineage{}
	}
	recovery, _ := s.store.Get(persistence.RecoveryKey)
	return httpapi.Lineage{Cluster: s.identity, Recovered: recovery.Rev, Doubted: s.trust().Doubted}
}

// userPeers lists the conductors whose users and roles are compared (A11).
func (c *core) userPeers() (peers []httpapi.UserPeer) {
	view := c.living()
	for name, m := range c.registered.All() {
		seen, alive := view.Find(name)
		present := alive && !seen.Cut && !seen.Joining
		if !m.NoLocalUsers {
			peers = append(peers, httpapi.UserPeer{Name: name, Started: m.UpdatedAt, Present: present})
		}
	}
	return peers
}

// versions implements httpapi.Versions. The API asks only once the log is open.
type versions struct{ c *core }

func (v versions) current() clusterversion.Version {
	if log := v.c.openLog(); log != nil {
		return log.ClusterVersion()
	}
	return clusterversion.Newest
}

func (v versions) Has(f clusterversion.Feature) bool { return v.current().Has(f) }

func (v versions) Require(ctx context.Context, f clusterversion.Feature) error {
	if log := v.c.openLog(); log != nil {
		return log.Versions.Require(ctx, f)
	}
	return nil
}

// newAPI makes the API server with the configured authentication.
func newAPI(c Config, api httpapi.Config) (_ *httpapi.Server, err error) {
	switch c.AuthStrategy {
	case "http_basic":
		api.HtpasswdFile, api.RolesFile, api.Company = c.HtpasswdFile, c.RolesFile, c.Company
	case "keystone":
		k := c.Keystone
		if api.Tokens, err = keystone.NewValidator(k.Config); err != nil {
			return nil, err
		}
		api.PolicyFiles = k.PolicyFiles
		if k.ElevateService {
			api.ServiceProject = k.ServiceProject
		}
	}
	return httpapi.New(api)
}
