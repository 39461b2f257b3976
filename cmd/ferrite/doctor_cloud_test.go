// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/host/doctor"
	"ferrite/internal/sim/simcloud"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// examined runs doctor with the settings of an INI text, and returns each finding as "status: found" by "area: check".
func examined(t *testing.T, api, ini string) map[string]string {
	t.Helper()
	return examinedAs(t, api, "ironic.conf", ini)
}

// examinedAs is examined for a file of any name.
func examinedAs(t *testing.T, api, name, settings string) map[string]string {
	t.Helper()
	file := filepath.Join(t.TempDir(), name)
	require.NoError(t, os.WriteFile(file, []byte(settings), 0o600))
	_, out, errOut := ferrite("doctor", "--api", api, "--config", file, "--no-probe", "-o", "json", "--data-dir", t.TempDir(), "--api-listen", "127.0.0.1:0", "--nats-listen", "")
	var r doctorReport
	require.NoError(t, json.Unmarshal([]byte(out), &r), errOut)
	all := map[string]string{}
	for _, f := range r.Findings {
		assert.Equal(t, f.Status == doctor.OK, f.Do == "", "a problem has a next step: %+v", f)
		all[f.Area+": "+f.Check] = fmt.Sprint(f.Status, ": ", f.Found)
	}
	return all
}

func TestDoctorChecksTheCloud(t *testing.T) {
	slow.Costly(t)
	cloud := simcloud.Start(t)
	for _, name := range []string{"provisioning", "twice", "twice"} {
		cloud.AddNetwork(simcloud.Network{Name: name})
	}
	cloud.AddUser(simcloud.User{Name: "weak", Project: simcloud.ServiceProject, Roles: []string{"service"}})
	cloud.AddUser(simcloud.User{Name: "old", Project: simcloud.ServiceProject, Roles: []string{"admin"}})
	cloud.AddUser(simcloud.User{Name: "member", Project: simcloud.ServiceProject, Roles: []string{"member"}})
	cloud.AddUser(simcloud.User{Name: "system", Roles: []string{"admin", "service"}})
	byUUID := cloud.AddNetwork(simcloud.Network{}).ID
	account := func(section, user, password string) string {
		return fmt.Sprintf("[%s]\nauth_url = %s\nusername = %s\npassword = %s\nproject_name = %s\n", section, cloud.AuthURL(), user, password, simcloud.ServiceProject)
	}
	good := func(section string) string { return account(section, simcloud.ServiceUser, simcloud.Password) }
	keystone := good("keystone_authtoken") + good("glance") + "[DEFAULT]\nauth_strategy = keystone\nboot_listen = 127.0.0.1:0\n"
	healthy := httptest.NewServer(ward{})
	defer healthy.Close()
	for name, c := range map[string]struct {
		ini  string
		want map[string]string
	}{
		"no sections": {"", map[string]string{"Glance: sign-in": "^$", "Nova: sees the nodes": "^$"}},
		"networks": {good("neutron") + "provisioning_network = provisioning\ncleaning_network = twice\nrescuing_network = absent\nservicing_network = " + byUUID + "\n" + good("glance"), map[string]string{
			"Neutron: sign-in": "^ok", "Neutron: roles": "^ok", "Neutron: reachable": "^ok", "Neutron: servicing_network": "^ok",
			"Neutron: provisioning_network": "^warn.*of project admin.*given by a name",
			"Neutron: cleaning_network":     "^fail.*twice", "Neutron: rescuing_network": "^fail.*absent", "Glance: images": "^fail: boot_listen is empty",
		}},
		"accounts": {account("cinder", simcloud.ServiceUser, "mistyped") + account("neutron", "weak", simcloud.Password) + good("glance") + "endpoint_override = " + healthy.URL + "\n" + good("nova") + "region_name = Nowhere\n", map[string]string{
			"Cinder: sign-in": "^fail.*401", "Neutron: roles": "^warn: service: Neutron hides", "Neutron: other projects": "^$", "Neutron: cleaning_network": "^warn: none is set",
			"Glance: reachable": "^fail.*404", "Nova: sign-in": "^warn.*Nowhere",
		}},
		"roles": {account("neutron", "old", simcloud.Password) + account("glance", "old", simcloud.Password) + account("cinder", "member", simcloud.Password), map[string]string{
			"Neutron: roles": "^warn: admin.*refuses to bind", "Glance: roles": "^ok", "Cinder: roles": "^fail: member",
		}},
		"system scope": {"[neutron]\nauth_url = " + cloud.AuthURL() + "\nusername = system\npassword = secret\nsystem_scope = all\n", map[string]string{
			"Neutron: roles": "^warn.*system scope", "Neutron: reachable": "^fail.*403.*set neutron.project_name",
		}},
		"half an account": {"[DEFAULT]\nboot_listen = 127.0.0.1:0\n[glance]\nauth_url = " + cloud.AuthURL(), map[string]string{"settings: valid": "^fail: glance.username is empty"}},
		"no elevation":    {keystone, map[string]string{"Nova: sees the nodes": "^warn: rbac_service_role_elevated_access is off", "Glance: images": "^$"}},
		"another project": {keystone + "rbac_service_role_elevated_access = true\nrbac_service_project_name = other\n", map[string]string{"Nova: sees the nodes": `^warn.*"other"`}},
		"elevation":       {keystone + "rbac_service_role_elevated_access = true\n", map[string]string{"Nova: sees the nodes": "^ok"}},
	} {
		found := examined(t, healthy.URL, c.ini)
		for check, want := range c.want {
			assert.Regexp(t, want, found[check], "%s: %s", name, check)
		}
	}
	assert.Empty(t, cloud.Writes(simcloud.Neutron))

	kept := cloud.AddNetwork(simcloud.Network{Name: "twice", Project: "operators"}).ID
	remembers := httptest.NewServer(ward{metrics: `conductor_neutron_network_info{name="twice",network="` + kept + `",project="operators"} 1` + "\n"})
	defer remembers.Close()
	assert.Regexp(t, "^warn: network "+kept, examined(t, remembers.URL, good("neutron")+"cleaning_network = twice\n")["Neutron: cleaning_network"])
	cloud.SetPolicies(simcloud.Zed)
	assert.Regexp(t, "^fail.*wanted admin", examined(t, healthy.URL, account("neutron", "weak", simcloud.Password))["Neutron: other projects"])

	blind := httptest.NewServer(ward{metrics: "conductor_api_blind_lists_total 3\n"})
	defer blind.Close()
	assert.Regexp(t, "^warn: 3 times", examined(t, blind.URL, "")["Nova: sees the nodes"])
}

func TestTheManualsSettingsForACloudAreComplete(t *testing.T) {
	page, err := os.ReadFile("../../docs/guides/OPENSTACK.md")
	require.NoError(t, err)
	block := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindSubmatch(page)
	require.NotNil(t, block)
	dir, secure := t.TempDir(), httptest.NewTLSServer(nil)
	secure.Close() // only its certificate is needed
	key, err := x509.MarshalPKCS8PrivateKey(secure.TLS.Certificates[0].PrivateKey)
	require.NoError(t, err)
	settings, file := strings.ReplaceAll(string(block[1]), "/etc/ferrite", dir), filepath.Join(dir, "ferrite.yaml")
	settings += "boot_folders: [" + dir + "]\n" // in place of the package ipxe
	for name, data := range map[string][]byte{
		"snponly.efi":  []byte("MZ"),
		"ferrite.yaml": []byte(settings),
		"tls.crt":      pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw}),
		"tls.key":      pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}),
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), data, 0o600))
	}
	code, out, errOut := ferrite("config", "check", "--config", file, "--data-dir", t.TempDir())
	require.Zero(t, code, out+errOut)

	cloud := simcloud.Start(t)
	cloud.AddNetwork(simcloud.Network{ID: string(regexp.MustCompile(`provisioning_network: (\S+)`).FindSubmatch(block[1])[1])})
	local := strings.NewReplacer("https://keystone.example:5000", cloud.AuthURL(), "0.0.0.0:6386", "127.0.0.1:0", "0.0.0.0:69", "127.0.0.1:0",
		"192.0.2.10", "127.0.0.1", "ironic.example", "127.0.0.1")
	healthy := httptest.NewServer(ward{})
	defer healthy.Close()
	found := examinedAs(t, healthy.URL, "ferrite.yaml", local.Replace(settings))
	for _, check := range []string{
		"Glance: roles", "Cinder: roles", "Neutron: roles", "Neutron: provisioning_network", "Neutron: cleaning_network", "Neutron: dhcp_provider", "Nova: sees the nodes",
	} {
		assert.Regexp(t, "^ok", found[check], check)
	}
}

func TestDoctorNamesServersWithEmptyDisks(t *testing.T) {
	api, address := conductorWithNodes(t, 3)
	for i, info := range []map[string]any{{"nova_host_id": "c1"}, {"image_source": "not Nova's"}} {
		name := fmt.Sprint("n", i+1)
		_, err := api.Patch(t.Context(), name, client.Op{Op: "add", Path: "/instance_info", Value: info},
			client.Op{Op: "add", Path: "/instance_uuid", Value: fmt.Sprint("00000000-0000-4000-8000-00000000000", i)})
		require.NoError(t, err)
		for _, step := range [][2]string{{"manage", "manageable"}, {"provide", "available"}, {"active", "active"}} {
			require.NoError(t, api.SetProvision(t.Context(), name, step[0]))
			_, err = api.WaitProvision(t.Context(), name, node.State(step[1]))
			require.NoError(t, err)
		}
	}
	assert.Regexp(t, "^fail: n1: Nova's server is ACTIVE", examined(t, address, "")["Nova: empty servers"])
}

func TestDoctorListsOpenCleanUps(t *testing.T) {
	open := func(name, record string) string {
		return `{"name":"` + name + `","driver_internal_info":{"open_clean_up":{` + record + `}}}`
	}
	waits := open("n1", `"since":"2026-01-02T00:00:00Z","unanswered_write":"op/1","wait":"5m"`)
	bound := open("n2", `"since":"2026-01-01T00:00:00Z","ports_may_be_bound":true,"failed":{"network":"Neutron is down"}`)
	for nodes, want := range map[string]string{
		`{"name":"n3"}`:     "^$",
		waits:               "^warn: n1; .*got no answer",
		waits + "," + bound: `^fail: n\[1-2\]; n2 since 2026-01-01T00:00:00Z: Neutron is down`,
	} {
		api := httptest.NewServer(ward{metrics: "conductor_open_clean_ups 2\n", nodes: nodes})
		assert.Regexp(t, want, examined(t, api.URL, "")["conductor: open clean-ups"])
		api.Close()
	}
}
