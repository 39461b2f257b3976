// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/openstack"
	"ferrite/internal/sim/simcloud"
	"ferrite/internal/testkit/slow"
)

func TestAllSectionsTogetherCostKeystoneOneRefusal(t *testing.T) {
	slow.Costly(t)
	cloud, account := startCloud(t)
	account.Password = "outdated"
	cfg := settings(t)
	cfg.Nova.Account, cfg.Glance.Account, cfg.Neutron.Account, cfg.Cinder.Account, cfg.Catalog.Account = account, account, account, account, account
	k := &cfg.Keystone
	cfg.AuthStrategy, k.AuthURL, k.User, k.Password, k.Project = "keystone", account.AuthURL, account.User, account.Password, account.Project
	c := start(t, cfg)

	q, err := http.NewRequest(http.MethodGet, c.APIURL()+"/v1/nodes", nil)
	require.NoError(t, err)
	q.Header.Set("X-Auth-Token", "any")
	answer, err := http.DefaultClient.Do(q)
	require.NoError(t, err)
	defer answer.Body.Close()
	assert.Equal(t, http.StatusServiceUnavailable, answer.StatusCode)

	for _, a := range []openstack.Account{c.cfg.Nova.Account, c.cfg.Glance.Account, c.cfg.Neutron.Account, c.cfg.Cinder.Account, c.cfg.Catalog.Account} {
		service, err := openstack.New(openstack.Network, a)
		require.NoError(t, err)
		_, err = service.Session(t.Context())
		assert.Equal(t, http.StatusUnauthorized, openstack.Status(err))
		service.Close()
	}
	assert.Equal(t, 1, cloud.Count(simcloud.Keystone))
}
