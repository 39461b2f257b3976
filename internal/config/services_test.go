// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestBadLineForAServiceIsRefusedOnlyIfTheServiceIsCalled(t *testing.T) {
	for text, section := range map[string]string{
		"[glance]\nauth_type = http_basic":                "GLANCE",
		"[cinder]\ntimeout = soon":                        "CINDER",
		"[neutron]\nmax_calls = 1\nmax_calls = 1":         "NEUTRON",
		"[neutron]\npassword = $service_catalog.password": "NEUTRON",
		"[pxe]\ntftp_server = $my_ipv6":                   "NEUTRON",
	} {
		file := File{Name: "ironic.conf", Text: []byte(text)}
		c, err := Load(nil, nil, file)
		require.NoError(t, err, text)
		assert.Contains(t, strings.Join(c.Notes(), "\n"), "The line is ignored", text)
		for _, key := range []string{"_AUTH_URL", "_ENDPOINT_OVERRIDE"} {
			_, err = Load(nil, []string{"FERRITE_" + section + key + "=http://cloud"}, file)
			require.ErrorContains(t, err, "ironic.conf, line", text)
		}
	}
	for _, text := range []string{"[neutron]\nauth_url = $keystone_authtoken.auth_url", "[nova]\nauth_type = token", "glance.auth_type: token"} {
		_, err := Load(nil, nil, File{Name: "f", Text: []byte(text)})
		assert.Error(t, err, text)
	}
}

func TestEffectiveDomainIsTheOneInUse(t *testing.T) {
	c, err := Load(nil, []string{"FERRITE_GLANCE_DEFAULT_DOMAIN_ID=both"})
	require.NoError(t, err)
	assert.Contains(t, c.Effective(), Row{Key: "nova.user_domain_name", Value: "Default", Source: byDefault})
	assert.Contains(t, c.Effective(), Row{Key: "glance.user_domain_name", Source: byDefault})
}

func TestIronicsOlderNamesOfNetworksAreRead(t *testing.T) {
	c, err := Load(nil, nil, File{Name: "ironic.conf", Text: []byte("[neutron]\ncleaning_network_uuid = a\nprovisioning_network_uuid = b")})
	require.NoError(t, err)
	assert.Equal(t, []string{"a", "b"}, []string{c.String("neutron.cleaning_network"), c.String("neutron.provisioning_network")})
}
