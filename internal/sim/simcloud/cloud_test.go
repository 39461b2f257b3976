// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud_test

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/simcloud"
)

// caller sends requests with one token. A status of 0 is a broken connection.
type caller struct {
	t      *testing.T
	cloud  *simcloud.Cloud
	client *http.Client
	token  string
}

func as(t *testing.T, cloud *simcloud.Cloud, user string) caller {
	return caller{t, cloud, cloud.Client(), cloud.Token(user)}
}

func (c caller) do(method, path, body string, header ...string) (int, string) {
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, method, c.cloud.URL()+strings.TrimPrefix(path, c.cloud.URL()), strings.NewReader(body))
	require.NoError(c.t, err)
	r.Header.Set("X-Auth-Token", c.token)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	response, err := c.client.Do(r)
	if err != nil {
		return 0, ""
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, string(text)
	}
	return response.StatusCode, string(text)
}

func (c caller) want(status int, part, method, path, body string, header ...string) string {
	c.t.Helper()
	got, text := c.do(method, path, body, header...)
	assert.Equal(c.t, status, got, "%s %s: %s", method, path, text)
	assert.Contains(c.t, text, part)
	return text
}

const ports = "/network/v2.0/ports"

func TestKeystoneIssuesTokensThatEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cloud := simcloud.New()
		service, demo := as(t, cloud, simcloud.ServiceUser), as(t, cloud, "demo")
		const tokens = "/identity/v3/auth/tokens"
		password := `{"auth":{"identity":{"methods":["password"],"password":{"user":{"name":"demo","domain":{"id":"default"},"password":"secret"}}},
			"scope":{"project":{"name":"demo","domain":{"name":"Default"}}}}}`
		demo.want(201, `"url":"http://cloud.test/block-storage/v3/demo"`, "POST", tokens, password)
		demo.want(401, "requires authentication", "POST", tokens, strings.Replace(password, "secret", "wrong", 1))
		demo.want(401, "", "POST", tokens, strings.Replace(password, `"project":{"name":"demo"`, `"project":{"name":"other"`, 1))
		cloud.AddCredential(simcloud.Credential{ID: "id", Secret: "s", User: "demo", Expires: time.Now().Add(time.Minute)})
		demo.want(201, `"expires_at":"2000-01-01T00:01:00.000000"`, "POST", tokens,
			`{"auth":{"identity":{"methods":["application_credential"],"application_credential":{"id":"id","secret":"s"}}}}`)
		service.want(200, `"name":"member"`, "GET", tokens, "", "X-Subject-Token", demo.token)
		demo.want(403, "validate_token", "GET", tokens, "", "X-Subject-Token", service.token)
		time.Sleep(time.Hour)
		demo.want(401, "", "GET", ports, "")
		as(t, cloud, "nova").want(404, "", "GET", tokens, "", "X-Subject-Token", demo.token)
	})
}

func TestGlanceShowsAnImageOnlyToThoseWhoMaySeeIt(t *testing.T) {
	cloud := simcloud.New()
	image := cloud.AddImage(simcloud.Image{Owner: "demo", Visibility: "shared", Data: []byte("0123456789"), Status: "deactivated"})
	path, admin := "/image/v2/images/"+image.ID, as(t, cloud, "admin")
	as(t, cloud, "demo").want(200, `"checksum":"781e5e245d69b566979b86e28d23f2c7"`, "GET", path, "")
	as(t, cloud, "demo").want(403, "deactivated", "GET", path+"/file", "")
	as(t, cloud, "other").want(404, "No image found", "GET", path, "")
	image.Members = map[string]string{"other": "pending"}
	cloud.AddImage(image)
	as(t, cloud, "other").want(200, `"status":"pending"`, "GET", path+"/members/other", "")
	assert.Equal(t, "23456789", admin.want(206, "", "GET", path+"/file", "", "Range", "bytes=2-"))
	admin.want(416, "", "GET", path+"/file", "", "Range", "bytes=10-")
	admin.want(405, "", "HEAD", path+"/file", "")
	admin.want(204, "", "GET", "/image/v2/images/"+cloud.AddImage(simcloud.Image{}).ID+"/file", "")
}

func TestNeutronBindsPortsAndRefusesWhatTheRealOneRefuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cloud := simcloud.New()
		admin, demo := as(t, cloud, simcloud.ServiceUser), as(t, cloud, "demo")
		tenant, other := cloud.AddNetwork(simcloud.Network{Name: "tenant", Shared: true}), cloud.AddNetwork(simcloud.Network{Name: "cleaning"})
		id := cloud.AddPort(simcloud.Port{NetworkID: tenant.ID}).ID
		path := ports + "/" + id
		const binding = `"mac_address":"52:54:00:00:00:01","binding:vnic_type":"baremetal","binding:host_id":"n",
			"binding:profile":{"local_link_information":[{"switch_id":"s","port_id":"1"}]}`
		demo.want(403, "PolicyNotAuthorized", "PUT", path, `{"port":{`+binding+`}}`)
		assert.NotContains(t, demo.want(200, "", "GET", path, ""), "binding:host_id")
		as(t, cloud, "other").want(404, "PortNotFound", "GET", path, "")

		cloud.Inject(simcloud.Fault{FailBinding: true})
		admin.want(200, "binding_failed", "PUT", path, `{"port":{`+binding+`}}`)
		admin.want(412, "current revision is 3", "PUT", path, `{"port":{`+binding+`}}`, "If-Match", "revision_number=2")
		admin.want(200, `"status":"DOWN"`, "PUT", path, `{"port":{`+binding+`}}`)
		time.Sleep(time.Second)
		admin.want(200, `"status":"ACTIVE"`, "PUT", path, `{"port":{`+binding+`}}`)
		admin.want(409, "PortBound", "PUT", path, `{"port":{"mac_address":"52:54:00:00:00:02"}}`)
		admin.want(400, "not a valid MAC", "PUT", path, `{"port":{"mac_address":""}}`)
		admin.want(400, "Unrecognized", "PUT", path, `{"port":{"bogus":1}}`)

		admin.want(200, "", "PUT", path, `{"port":{"extra_dhcp_opts":[{"opt_name":"66","opt_value":"a"},{"opt_name":"150","opt_value":"b"}]}}`)
		admin.want(200, "", "PUT", path, `{"port":{"extra_dhcp_opts":[{"opt_name":"66","opt_value":null},{"opt_name":"67","opt_value":"c"}]}}`)
		port, _ := cloud.Port(id)
		assert.Equal(t, []simcloud.DHCPOption{{"150", "b", 4}, {"67", "c", 4}}, port.Options)

		assert.Empty(t, cloud.Conflicts())
		second := `{"port":{"network_id":"` + other.ID + `",` + binding + `}}`
		admin.want(201, "", "POST", ports, second)
		admin.want(409, "MacAddressInUse", "POST", ports, second)
		assert.Equal(t, []string{"the card 52:54:00:00:00:01 of n was bound in cleaning while it was bound in tenant"}, cloud.Conflicts())
		admin.want(200, `"binding:vif_type":"unbound"`, "PUT", path, `{"port":{"binding:host_id":"","binding:profile":{}}}`)
		admin.want(200, `"mac_address":"fa:16:3e`, "PUT", path, `{"port":{"mac_address":null}}`)
	})
}

func TestNeutronPagesItsLists(t *testing.T) {
	cloud := simcloud.New()
	admin, network := as(t, cloud, "admin"), cloud.AddNetwork(simcloud.Network{})
	for _, device := range []string{"a", "a", "a", "a", "b"} {
		cloud.AddPort(simcloud.Port{NetworkID: network.ID, DeviceID: device})
	}
	cloud.SetPageSize(2)
	var lengths []int
	for next := ports + "?device_id=a"; next != ""; {
		var page struct {
			Ports []simcloud.Port
			Links []struct{ Href string } `json:"ports_links"`
		}
		require.NoError(t, json.Unmarshal([]byte(admin.want(200, "", "GET", next, "")), &page))
		if lengths, next = append(lengths, len(page.Ports)), ""; len(page.Links) > 0 {
			next = page.Links[0].Href
		}
	}
	assert.Equal(t, []int{2, 2, 0}, lengths)
	admin.want(400, "invalid attribute for filtering", "GET", ports+"?bogus=1", "")
}

func TestFaultsSeparateTheEffectFromTheAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cloud := simcloud.New()
		defer cloud.Close()
		admin := as(t, cloud, "admin")
		body := `{"port":{"network_id":"` + cloud.AddNetwork(simcloud.Network{}).ID + `"}}`
		late := make(chan struct{})
		for _, c := range []struct {
			fault         simcloud.Fault
			status, ports int
		}{
			{simcloud.Fault{Status: 503}, 503, 0},
			{simcloud.Fault{Hang: true}, 0, 0},
			{simcloud.Fault{Late: late}, 0, 0},
			{simcloud.Fault{Lost: true}, 0, 1},
			{simcloud.Fault{Lost: true, Status: 504}, 504, 2},
			{simcloud.Fault{Delay: time.Hour}, 0, 2},
			{simcloud.Fault{Route: "GET ports", Status: 500}, 201, 3},
		} {
			cloud.Inject(c.fault)
			admin.want(c.status, "", "POST", ports, body)
			assert.Len(t, cloud.Ports(), c.ports, "%+v", c.fault)
		}
		close(late)
		time.Sleep(time.Hour)
		assert.Len(t, cloud.Ports(), 5)
		assert.Len(t, cloud.Writes(simcloud.Neutron), 7)
	})
}

func TestHooksBreakAConnectionBeforeOrAfterTheEffect(t *testing.T) {
	cloud := simcloud.Start(t)
	admin := as(t, cloud, "admin")
	admin.client = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	body := `{"port":{"network_id":"` + cloud.AddNetwork(simcloud.Network{}).ID + `"}}`
	cloud.Before(func(_ context.Context, call simcloud.Call) bool { return call.Seq != 1 })
	cloud.After(func(_ context.Context, call simcloud.Call) bool { return call.Status != http.StatusCreated })
	admin.want(0, "", "POST", ports, body)
	assert.Empty(t, cloud.Ports())
	admin.want(0, "", "POST", ports, body)
	assert.Len(t, cloud.Ports(), 1)
	cloud.Inject(simcloud.Fault{Cut: 8})
	admin.want(0, `{"ports"`, "GET", ports, "")
}
