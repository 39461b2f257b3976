// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/actors"
	"ferrite/httpapi"
	"ferrite/internal/openstack/keystone"
	"ferrite/internal/openstack/keystone/keystonetest"
)

// Project blue owns the node "shared" and leases it to green; red owns "private". The port, port group, volumes, allocation and
// runbook of each have the node's UUID, so one value fills any route's path.
const (
	sharedID  = "aaaaaaaa-0000-4000-8000-000000000001"
	privateID = "bbbbbbbb-0000-4000-8000-000000000002"
	sysAdmin  = "admin@system"
)

// cloud is an API behind Keystone.
type cloud struct {
	*world
	keystone *keystonetest.Server
	tokens   map[string]string
}

// as returns the header that authenticates a user.
func (c *cloud) as(user string) string {
	if c.tokens[user] == "" {
		c.tokens[user] = c.keystone.Token(user)
	}
	return "X-Auth-Token: " + c.tokens[user]
}

func validatorOf(t testing.TB, k *keystonetest.Server) *keystone.Validator {
	t.Helper()
	tokens, err := keystone.NewValidator(keystone.Config{
		AuthURL: k.URL, User: "service@service", Password: keystonetest.Password, Project: "service", Timeout: time.Minute, CacheTime: time.Hour,
	})
	require.NoError(t, err)
	return tokens
}

func newCloud(t *testing.T, change ...func(*httpapi.Config)) *cloud {
	t.Helper()
	c := &cloud{keystone: keystonetest.Start(t), tokens: map[string]string{}}
	tokens := validatorOf(t, c.keystone)
	resources := &clerk{}
	c.world = newWorld(t, append([]func(*httpapi.Config){func(cfg *httpapi.Config) { cfg.Tokens, cfg.Resources = tokens, resources }}, change...)...)
	resources.Resources = &actors.Resources{Store: c.store, Encoder: resources, Logger: slog.New(slog.DiscardHandler)}
	for i, n := range []struct{ id, name, owner, lessee string }{{sharedID, "shared", "blue-id", "green-id"}, {privateID, "private", "red-id", "red-id"}} {
		post := func(path, format string, args ...any) {
			c.want(201, "POST", "/v1/"+path, `{"uuid":"`+n.id+`",`+fmt.Sprintf(format, args...)+`}`, c.as(sysAdmin))
		}
		post("nodes", `"driver":"fake-hardware","name":%q,"owner":%q,"lessee":%q,"driver_info":{"address":"bmc.internal"}`, n.name, n.owner, n.lessee)
		post("portgroups", `"node_uuid":%q,"name":%q`, n.id, n.name)
		post("ports", `"node_uuid":%q,"name":%q,"address":"52:54:00:00:00:0%d"`, n.id, n.name, i)
		post("volume/connectors", `"node_uuid":%q,"type":"iqn","connector_id":%q`, n.id, n.name)
		post("volume/targets", `"node_uuid":%q,"volume_type":"iscsi","boot_index":0,"volume_id":%q,"properties":{"portal":"san.internal"}`, n.id, n.name)
		post("allocations", `"resource_class":"gold","name":%q,"owner":%q`, n.name, n.owner)
		post("runbooks", `"name":%q,"owner":%q,%s`, n.name, n.owner, someSteps)
	}
	return c
}

const someSteps = `"steps":[{"interface":"bios","step":"factory_reset","args":{},"order":1}]`

// setField is a patch that sets one path to a JSON value.
func setField(path, value string) string {
	return `[{"op":"add","path":"/` + path + `","value":` + value + `}]`
}
