// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package glance

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/openstack"
	"ferrite/internal/sim/simcloud"
)

func newClient(t *testing.T, cloud *simcloud.Cloud, cfg Config) *Client {
	cfg.Account = openstack.Account{
		Auth: openstack.Password, AuthURL: cloud.AuthURL(), User: simcloud.ServiceUser, Password: simcloud.Password, Project: simcloud.ServiceProject,
	}
	c, err := New(cfg)
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return c
}

func TestWhoMayUseWhichImage(t *testing.T) {
	cloud := simcloud.Start(t)
	var ids []string
	for _, img := range []simcloud.Image{
		{Visibility: "public"},
		{Visibility: "community", Owner: "other"},
		{Visibility: "private", Owner: "demo"},
		{Visibility: "private", Owner: "other"},
		{Visibility: "shared", Owner: "other", Members: map[string]string{"demo": "pending"}},
		{Visibility: "shared", Owner: "demo", Members: map[string]string{simcloud.ServiceProject: "accepted"}},
		{Visibility: "shared", Owner: "other", Members: map[string]string{simcloud.ServiceProject: "accepted"}},
		{Visibility: "private", Owner: simcloud.ServiceProject},
	} {
		ids = append(ids, cloud.AddImage(img).ID)
	}
	demo, admin := Caller{Token: cloud.Token("demo"), Project: "demo"}, Caller{Token: cloud.Token("admin"), Project: "admin", Admin: true}
	defaults, byToken := Config{AdminUsesAll: true}, Config{TokenAdmits: true}
	for name, row := range map[string]struct {
		cfg  Config
		who  Caller
		want string // one letter for each image
	}{
		"a member":                           {defaults, demo, "yy---y--"},
		"a member, for a stored agent":       {defaults, Caller{Token: demo.Token, Project: "demo", Agent: true}, "yy---yyy"},
		"a member, by token":                 {byToken, demo, "yyy-yy--"},
		"a member's job, by token":           {byToken, Caller{Project: "demo"}, "yyy-yy--"},
		"an admin":                           {defaults, admin, "yyyyyyyy"},
		"an admin without the exemption":     {Config{}, admin, "yy---yyy"},
		"a project admin without a token":    {defaults, Caller{Project: "demo", Admin: true}, "yyy-yy--"},
		"a system admin without a token":     {defaults, Caller{Admin: true}, "yyyyyyyy"},
		"a system member's job, by token":    {byToken, Caller{}, "yy---yyy"},
		"a system member, with the defaults": {defaults, Caller{}, "yy---yyy"},
	} {
		c, got := newClient(t, cloud, row.cfg), ""
		for _, id := range ids {
			if _, err := c.Admit(t.Context(), id, row.who); err == nil {
				got += "y"
			} else if errors.As(err, new(Refusal)) {
				got += "-"
			}
		}
		assert.Equal(t, row.want, got, name)
	}
	c := newClient(t, cloud, defaults)
	_, hidden := c.Admit(t.Context(), ids[3], demo)
	cloud.DeleteImage(ids[3])
	_, missing := c.Admit(t.Context(), ids[3], demo)
	assert.Equal(t, missing, hidden, "another project's image looks like none")
	_, err := c.Admit(t.Context(), ids[2], demo)
	assert.ErrorContains(t, err, "allow_image_access_via_auth_token")
}

func TestAnOutageIsNoRefusal(t *testing.T) {
	cloud := simcloud.Start(t)
	c, id := newClient(t, cloud, Config{TokenAdmits: true}), cloud.AddImage(simcloud.Image{Visibility: "private", Owner: "demo"}).ID
	demo := Caller{Token: cloud.Token("demo"), Project: "demo"}
	cloud.Inject(simcloud.Fault{Service: simcloud.Glance, Status: http.StatusBadGateway})
	_, err := c.Admit(t.Context(), id, demo)
	require.NoError(t, err, "one failure is tried again")
	cloud.Inject(simcloud.Fault{Service: simcloud.Glance, Skip: 1, Times: simcloud.Always, Status: http.StatusServiceUnavailable})
	_, err = c.Admit(t.Context(), id, demo)
	assert.Equal(t, http.StatusServiceUnavailable, openstack.Status(err))
}

func TestAnImageKeepsFewPropertiesAndNoLocation(t *testing.T) {
	answer := map[string]any{"direct_url": "swift://user:hush@store/x", "kernel_id": "00000000-0000-4000-8000-000000000001", "notes": strings.Repeat("x", maxDetails)}
	for i := range 1000 {
		answer[fmt.Sprint("key", i)] = "short"
	}
	text, err := json.Marshal(answer)
	require.NoError(t, err)
	var img Image
	require.NoError(t, json.Unmarshal(text, &img))
	assert.True(t, img.Partition())
	assert.Less(t, len(fmt.Sprint(img.Properties)), 2*maxDetails)
	assert.NotContains(t, img.Properties, "direct_url")
	assert.NotContains(t, img.Properties, "notes")
	img.Properties["img_type"] = "whole-disk"
	assert.False(t, img.Partition())
}
